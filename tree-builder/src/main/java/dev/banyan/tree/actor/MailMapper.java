package dev.banyan.tree.actor;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import java.io.IOException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Creates the Jackson mapper of {@link MailSerializer}. The mapper uses the same format as Pekko's {@code jackson-cbor}
 * serializer. Pekko's serializer is not used, because it would require Jackson's CBOR module on the application's class
 * path. This class has no such requirement: the build bundles a copy of the module, relocated to another package, and
 * rewrites this class to use the copy.
 */
final class MailMapper {
    private MailMapper() {}

    static ObjectMapper create(ActorSystem system) {
        return CBORMapper.builder()
                .addModules(
                        new ParameterNamesModule(JsonCreator.Mode.PROPERTIES),
                        new Jdk8Module(),
                        new TreeJacksonModule(),
                        actorReferences(system))
                .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                // Reject an incomplete message when it is deserialized, not when the missing field is used.
                .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .build();
    }

    private static SimpleModule actorReferences(ActorSystem system) {
        return new SimpleModule("banyan-actor-references")
                .addSerializer(ActorRef.class, new JsonSerializer<Object>() {
                    @Override
                    public void serialize(Object actor, JsonGenerator out, SerializerProvider provider)
                            throws IOException {
                        out.writeString(resolver(system).toSerializationFormat((ActorRef<?>) actor));
                    }
                })
                .addDeserializer(ActorRef.class, new JsonDeserializer<ActorRef<?>>() {
                    @Override
                    public ActorRef<?> deserialize(JsonParser in, DeserializationContext context) throws IOException {
                        if (!in.hasToken(JsonToken.VALUE_STRING)) {
                            throw new IOException("expected an actor's path, found " + in.currentToken());
                        }
                        return resolver(system).resolveActorRef(in.getText());
                    }
                });
    }

    /** Looked up on each use, because Pekko creates serializers before the actor system has started. */
    private static ActorRefResolver resolver(ActorSystem system) {
        return ActorRefResolver.get(Adapter.toTyped(system));
    }
}
