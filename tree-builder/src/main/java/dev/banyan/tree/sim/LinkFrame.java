package dev.banyan.tree.sim;

/** A frame with which the simulator opens or closes a link. It is delivered in order with the link's messages. */
sealed interface LinkFrame {
    record Hello(Object hello) implements LinkFrame {}

    record Welcome(Object welcome) implements LinkFrame {}

    record Refusal(Object reason) implements LinkFrame {}

    /**
     * Closes the end that receives it: the sender has closed the link, has crashed, or was not running when dialled.
     */
    record Fin(String cause, boolean processGone) implements LinkFrame {}
}
