package dev.banyan.tree.actor;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.cfg.MutableConfigOverride;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.attach.ChildHint;
import dev.banyan.tree.attach.MembershipRecord;
import dev.banyan.tree.attach.Position;
import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.narada.MeshMessage;
import dev.banyan.tree.nice.ClusterRoster;
import dev.banyan.tree.nice.NiceMessage;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.site.SiteMessage;
import java.util.List;

/**
 * Makes Jackson's data binding encode tree messages as the core nodes of 0.3.0 do on the control channel.
 */
final class TreeJacksonModule extends SimpleModule {
    private static final long serialVersionUID = 1;

    /** The record types that are encoded without a wire name: the components of messages, and their envelope. */
    private static final List<Class<?>> UNNAMED_TYPES = List.of(
            NodeId.class,
            Member.class,
            Rank.class,
            Site.class,
            Connectivity.class,
            SiteMessage.Time.class,
            Position.class,
            Coordinate.class,
            MembershipRecord.class,
            ChildHint.class,
            AttachMessage.Assignment.class,
            NiceMessage.Pulse.class,
            ClusterRoster.class,
            MeshMessage.Route.class,
            MeshMessage.Gone.class,
            TreeMail.class);

    /** Registers all message types of {@link TreeSchema}. */
    TreeJacksonModule() {
        super("banyan-tree", new Version(1, 0, 0, "", "dev.banyan", "banyan-tree"));
        setMixInAnnotation(TreeMessage.class, TypeNameMixIn.class);
        for (MessageSchema.Kind kind : TreeSchema.SCHEMA.kinds()) {
            setMixInAnnotation(kind.type().getEnclosingClass(), TypeNameMixIn.class);
            registerSubtypes(new NamedType(kind.type(), kind.name()));
        }
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        UNNAMED_TYPES.forEach(type -> writeAsArray(context.configOverride(type)));
        TreeSchema.SCHEMA.kinds().forEach(kind -> writeAsArray(context.configOverride(kind.type())));
    }

    private static void writeAsArray(MutableConfigOverride override) {
        override.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.ARRAY));
        // Prevent Jackson from treating a method such as isFinal() as a record component.
        override.setVisibility(
                JsonAutoDetect.Value.noOverrides().withIsGetterVisibility(JsonAutoDetect.Visibility.NONE));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_ARRAY)
    private interface TypeNameMixIn {}
}
