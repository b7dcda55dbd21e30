package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.base.BoundedMap;
import java.util.List;
import java.util.Map;

/** The closed publishers that a subscription has fully processed, as bitmaps over their consecutive numbers. */
final class FinishedPublishers {
    /** With more blocks than this, the least recently updated block is forgotten. */
    static final int BLOCKS_MAX = 65_536;

    /** A bitmap of 64 publishers. Bit i stands for the number {@code first.number() + i}. */
    record Block(PublisherId first, long bits) {}

    private final Map<PublisherId, Long> blocks = new BoundedMap<>(BLOCKS_MAX);

    private static Block singletonBlock(PublisherId publisher) {
        int index = publisher.number() % Long.SIZE;
        return new Block(new PublisherId(publisher.node(), publisher.life(), publisher.number() - index), 1L << index);
    }

    boolean contains(PublisherId publisher) {
        Block block = singletonBlock(publisher);
        return (blocks.getOrDefault(block.first(), 0L) & block.bits()) != 0;
    }

    void add(PublisherId publisher) {
        addAll(singletonBlock(publisher));
    }

    void addAll(Block block) {
        Long before = blocks.remove(block.first());
        blocks.put(block.first(), before == null ? block.bits() : before | block.bits());
    }

    List<Block> blocks() {
        return blocks.entrySet().stream()
                .map(block -> new Block(block.getKey(), block.getValue()))
                .toList();
    }
}
