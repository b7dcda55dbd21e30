package dev.banyan.overlay;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperBuilder;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import dev.banyan.tree.config.ApplicationLoader;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Encodes values as JSON or CBOR with Jackson. */
final class JacksonCodec<T> implements TopicCodec<T> {
    /**
     * Initialized when the first value is encoded or decoded: a node registers several codecs that it may never use, and a mapper takes
     * half a second to initialize.
     */
    private static final class Mappers {
        static final ObjectMapper JSON = configure(JsonMapper.builder());
        /** Not a CBORMapper, which would report the bundled CBOR module's version as Jackson's; the Scala module would reject that version. */
        static final ObjectMapper CBOR = configure(JsonMapper.builder(new CBORFactory()));

        private static ObjectMapper configure(MapperBuilder<?, ?> builder) {
            return builder.addModules(JacksonModules.find(ApplicationLoader.find()))
                    .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();
        }

        static Binding bind(boolean useCbor, Type type) {
            ObjectMapper mapper = useCbor ? CBOR : JSON;
            JavaType javaType = mapper.constructType(type);
            return new Binding(mapper.writerFor(javaType), mapper.readerFor(javaType));
        }
    }

    private record Binding(ObjectWriter writer, ObjectReader reader) {}

    private final boolean useCbor;
    private final Type type;
    private volatile @Nullable Binding binding;

    private JacksonCodec(boolean useCbor, Type type) {
        this.useCbor = useCbor;
        this.type = type;
    }

    static <T> JacksonCodec<T> json(Type type) {
        return new JacksonCodec<>(false, type);
    }

    static <T> JacksonCodec<T> cbor(Type type) {
        return new JacksonCodec<>(true, type);
    }

    private Binding binding() {
        Binding cached = binding;
        if (cached == null) {
            cached = Mappers.bind(useCbor, type);
            binding = cached;
        }
        return cached;
    }

    @Override
    public ByteBuffer encode(T value) throws IOException {
        return ByteBuffer.wrap(binding().writer().writeValueAsBytes(value));
    }

    @Override
    public T decode(ByteBuffer bytes) throws IOException {
        return binding().reader().readValue(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }
}
