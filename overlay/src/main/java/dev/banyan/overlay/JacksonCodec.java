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
import java.util.function.Supplier;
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
            return Binding.of(useCbor ? CBOR : JSON, type);
        }
    }

    private record Binding(ObjectWriter writer, ObjectReader reader) {
        static Binding of(ObjectMapper mapper, Type type) {
            JavaType javaType = mapper.constructType(type);
            return new Binding(mapper.writerFor(javaType), mapper.readerFor(javaType));
        }
    }

    private final Supplier<Binding> binder;
    private volatile @Nullable Binding binding;

    private JacksonCodec(Supplier<Binding> binder) {
        this.binder = binder;
    }

    static <T> JacksonCodec<T> json(Type type) {
        return new JacksonCodec<>(() -> Mappers.bind(false, type));
    }

    static <T> JacksonCodec<T> cbor(Type type) {
        return new JacksonCodec<>(() -> Mappers.bind(true, type));
    }

    static <T> JacksonCodec<T> of(ObjectMapper mapper, Type type) {
        Binding bound = Binding.of(mapper, type);
        return new JacksonCodec<>(() -> bound);
    }

    private Binding binding() {
        Binding cached = binding;
        if (cached == null) {
            cached = binder.get();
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
