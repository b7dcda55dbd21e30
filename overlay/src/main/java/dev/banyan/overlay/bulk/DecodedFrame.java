package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.transfer.BulkFrame;

/** What {@link BulkCodec} found in a frame from a peer. */
sealed interface DecodedFrame {
    /** Dispatches on the kind. */
    void accept(Visitor visitor);

    /** A control frame; nothing of the payload is needed any more. */
    record Control(BulkFrame frame) implements DecodedFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.control(this);
        }
    }

    /** A digest page of the right length, behind {@link BulkCodec#INDEX_BYTES} of the payload. */
    record Page(int page, int bytes) implements DecodedFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.page(this);
        }
    }

    /** A chunk of the right length, behind {@link BulkCodec#INDEX_BYTES} of the payload. */
    record Chunk(int index, int bytes) implements DecodedFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.chunk(this);
        }
    }

    /** The peer broke the rules; {@code reason} names the frame and the offending number. */
    record Malformed(String reason) implements DecodedFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.malformed(this);
        }
    }

    /** One method per kind. */
    interface Visitor {
        void control(Control incoming);

        void page(Page incoming);

        void chunk(Chunk incoming);

        void malformed(Malformed incoming);
    }
}
