package dev.banyan.overlay;

/**
 * Identifies a publisher within the cluster.
 *
 * @param node the name of the publisher's node
 * @param life the node's incarnation, which increases with every start of a node of that name
 * @param number distinguishes the publishers of one incarnation
 */
public record PublisherId(String node, long life, int number) {
    /** The placeholder in a notice; see {@link Delivery#marksInterruption} and {@link Delivery#marksEndOfReplay}. */
    public static final PublisherId NONE = new PublisherId("", 0, 0);

    @Override
    public String toString() {
        return node + "#" + life + "/" + number;
    }
}
