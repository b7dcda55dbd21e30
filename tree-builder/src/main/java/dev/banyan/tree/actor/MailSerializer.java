package dev.banyan.tree.actor;

import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Serializes control messages ("mail") between the actors of different nodes as CBOR. Each message type has a stable
 * wire name that is independent of its class name. The names are defined in reference.conf, in the section {@code
 * pekko.serialization.NAME}, where NAME is this serializer's name. A message with an unknown name is counted and
 * becomes {@link UnknownMail}, which no actor handles.
 *
 * <p>{@link TreeMail} is encoded as in {@link MessageSchema}. In all other mail, records except {@link NodeId} are maps from
 * component names to values, as with Pekko's {@code jackson-cbor} serializer, so those names must never change.
 */
public final class MailSerializer extends SerializerWithStringManifest {
    /** Remoting limits the size of a message. */
    private static final int BYTES_MAX = Integer.MAX_VALUE;

    private final int identifier;
    private final ExtendedActorSystem system;
    private final Optional<UnknownMail.Counter> unknownCounter;
    private final Map<String, Class<?>> classesByName = new HashMap<>();
    private final Map<Class<?>, String> namesByClass = new HashMap<>();
    private final CborCodec<Object> treeCodec = new CborCodec<>(Object.class, TreeSchema.SCHEMA, BYTES_MAX);
    private final CborCodec<Object> mapCodec;

    /** Called by Pekko, with the serializer's name in {@code pekko.actor.serializers}. */
    public MailSerializer(ExtendedActorSystem system, String serializerName) {
        identifier = system.settings().config().getInt("pekko.actor.serialization-identifiers." + serializerName);
        this.system = system;
        unknownCounter = system.settings().setup().get(UnknownMail.Counter.class);
        MessageSchema.Substitute<?, ?> actorPaths = new MessageSchema.Substitute<>(
                ActorRef.class,
                String.class,
                actor -> resolver().toSerializationFormat((ActorRef<?>) actor),
                path -> resolver().resolveActorRef(path));
        mapCodec = new CborCodec<>(
                Object.class,
                new MessageSchema(List.of(), List.of(actorPaths)),
                BYTES_MAX,
                type -> type.isRecord() && type != NodeId.class);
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

    /** Looked up on each use, because Pekko creates serializers before the actor system has started. */
    private ActorRefResolver resolver() {
        return ActorRefResolver.get(Adapter.toTyped(system));
    }

    private CborCodec<Object> codecOf(Class<?> type) {
        return type == TreeMail.class ? treeCodec : mapCodec;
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
        return codecOf(mail.getClass()).encode(mail);
    }

    @Override
    public Object fromBinary(byte[] bytes, String name) throws NotSerializableException {
        Class<?> type = classesByName.get(name);
        if (type == null) {
            return countUnknown(name);
        }
        try {
            return codecOf(type).decode(bytes, type);
        } catch (UnknownKindException e) {
            return countUnknown(name + " " + e.kind);
        } catch (IOException e) {
            throw new NotSerializableException("cannot deserialize '" + name + "': " + e.getMessage());
        }
    }

    private UnknownMail countUnknown(String kind) {
        unknownCounter.ifPresent(UnknownMail.Counter::increment);
        return new UnknownMail(kind);
    }
}
