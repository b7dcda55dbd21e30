package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.transfer.BulkFrame;

/** What {@link BulkCodec} found in a frame from a peer. */
sealed interface DecodedFrame {
    /** Dispatches on the kind. */
    void accept(Visitor visitor);

    /** A control frame; nothing of the payload is needed any more. Only a have-map states the peer's {@code compression}. */
    record Control(BulkFrame frame, CompressionSupport compression) implements DecodedFrame {
        Control(BulkFrame frame) {
            this(frame, CompressionSupport.UNKNOWN);
        }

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

    /** A chunk of the right length, behind {@link BulkCodec#INDEX_BYTES} of the payload. {@code bytes} is its plain length. */
    record Chunk(int index, int bytes, boolean compressed) implements DecodedFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.chunk(this);
        }
    }

    /** The peer asks whether this node accepts compressed chunks. */
    record CompressionQuery() implements DecodedFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.compressionQuery();
        }
    }

    /** The response to a {@link CompressionQuery}. */
    record CompressionReply(CompressionSupport support) implements DecodedFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.compressionReply(this);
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

        void compressionQuery();

        void compressionReply(CompressionReply incoming);

        void malformed(Malformed incoming);
    }
}
