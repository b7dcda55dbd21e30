package dev.banyan.tree.actor;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;

/**
 * Serializes control messages ("mail") between the actors of different nodes as CBOR. Each message type has a stable
 * wire name that is independent of its class name. The names are defined in reference.conf, in the section {@code
 * pekko.serialization.NAME}, where NAME is this serializer's name. A message with an unknown name is counted and
 * becomes {@link UnknownMail}, which no actor handles.
 */
public final class MailSerializer extends SerializerWithStringManifest {
    private final int identifier;
    private final ExtendedActorSystem system;
    private final Optional<UnknownMail.Counter> unknownCounter;
    private final Map<String, Class<?>> classesByName = new HashMap<>();
    private final Map<Class<?>, String> namesByClass = new HashMap<>();
    private @Nullable ObjectMapper mapper;

    /** Called by Pekko, with the serializer's name in {@code pekko.actor.serializers}. */
    public MailSerializer(ExtendedActorSystem system, String serializerName) {
        identifier = system.settings().config().getInt("pekko.actor.serialization-identifiers." + serializerName);
        this.system = system;
        unknownCounter = system.settings().setup().get(UnknownMail.Counter.class);
        system.settings()
                .config()
                .getConfig("pekko.serialization." + serializerName)
                .root()
                .unwrapped()
                .forEach((name, type) -> {
                    Class<?> mailClass =
                            load(String.valueOf(type), system.dynamicAccess().classLoader());
                    classesByName.put(name, mailClass);
                    namesByClass.put(mailClass, name);
                });
    }

    /** Created on first use, because a node that is alone in its Pekko cluster never needs the mapper. */
    private synchronized ObjectMapper mapper() {
        if (mapper == null) {
            mapper = MailMapper.create(system);
        }
        return mapper;
    }

    private static Class<?> load(String type, ClassLoader loader) {
        try {
            return Class.forName(type, false, loader);
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException("pekko.serialization names an unknown class: " + type, e);
        }
    }

    @Override
    public int identifier() {
        return identifier;
    }

    @Override
    public String manifest(Object mail) {
        String name = namesByClass.get(mail.getClass());
        if (name == null) {
            throw new IllegalArgumentException(mail.getClass() + " has no name in pekko.serialization");
        }
        return name;
    }

    @Override
    public byte[] toBinary(Object mail) {
        try {
            return mapper().writeValueAsBytes(mail);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot serialize " + mail, e);
        }
    }

    @Override
    public Object fromBinary(byte[] bytes, String name) throws NotSerializableException {
        @Nullable Class<?> type = classesByName.get(name);
        if (type == null) {
            return countUnknown(name);
        }
        try {
            return mapper().readValue(bytes, type);
        } catch (InvalidTypeIdException e) {
            return countUnknown(name + " " + e.getTypeId());
        } catch (IOException | RuntimeException e) {
            // Jackson may throw any runtime exception on malformed input. Treat all of them as the peer's fault.
            throw new NotSerializableException("cannot deserialize '" + name + "': " + e.getMessage());
        }
    }

    private UnknownMail countUnknown(String kind) {
        unknownCounter.ifPresent(UnknownMail.Counter::increment);
        return new UnknownMail(kind);
    }
}
