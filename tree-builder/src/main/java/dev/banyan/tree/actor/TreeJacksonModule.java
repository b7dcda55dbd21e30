package dev.banyan.tree.actor;

import com.fasterxml.jackson.databind.jsontype.NamedType;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.attach.ChildHint;
import dev.banyan.tree.attach.MembershipRecord;
import dev.banyan.tree.attach.Position;
import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.member.MemberMessage;
import dev.banyan.tree.narada.MeshMessage;
import dev.banyan.tree.nice.ClusterRoster;
import dev.banyan.tree.nice.NiceMessage;
import dev.banyan.tree.planned.PlanMessage;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.site.SiteMessage;
import java.util.List;

/** Tree messages in CBOR. Loaded by Pekko's Jackson serializer (see reference.conf), hence the public constructor. */
public final class TreeJacksonModule extends RecordModule {
    private static final long serialVersionUID = 1;

    /** All kinds with their names on the wire, which never change, whatever becomes of the classes. No name is used a second time. */
    static final List<NamedType> KINDS = List.of(
            new NamedType(AttachMessage.ProbeRequest.class, "A.ProbeRequest"),
            new NamedType(AttachMessage.ProbeReply.class, "A.ProbeReply"),
            new NamedType(AttachMessage.AttachRequest.class, "A.AttachRequest"),
            new NamedType(AttachMessage.AttachAccepted.class, "A.AttachAccepted"),
            new NamedType(AttachMessage.AttachRedirected.class, "A.AttachRedirected"),
            new NamedType(AttachMessage.AttachRefused.class, "A.AttachRefused"),
            new NamedType(AttachMessage.AttachCancelled.class, "A.AttachCancelled"),
            new NamedType(AttachMessage.RootProbe.class, "A.RootProbe"),
            new NamedType(AttachMessage.RootReply.class, "A.RootReply"),
            new NamedType(AttachMessage.Abdicated.class, "A.Abdicated"),
            new NamedType(AttachMessage.RootHeartbeat.class, "A.Beacon"),
            new NamedType(AttachMessage.AncestorPath.class, "A.Lineage"),
            new NamedType(AttachMessage.Adrift.class, "A.Adrift"),
            new NamedType(AttachMessage.Report.class, "A.Report"),
            new NamedType(AttachMessage.FailoverPlan.class, "A.RescuePlan"),
            new NamedType(AttachMessage.MoveRequested.class, "A.MoveRequested"),
            new NamedType(AttachMessage.VacateRequested.class, "A.VacateRequested"),
            new NamedType(AttachMessage.Leaving.class, "A.Leaving"),
            new NamedType(AttachMessage.Detached.class, "A.Detached"),
            new NamedType(AttachMessage.Pace.class, "A.Pace"),
            new NamedType(AttachMessage.Active.class, "A.Active"),
            new NamedType(AttachMessage.ReportAgain.class, "A.ReportAgain"),
            new NamedType(SiteMessage.ParentSite.class, "S.ParentSite"),
            new NamedType(SiteMessage.Advise.class, "S.Advise"),
            new NamedType(SiteMessage.Assign.class, "S.Assign"),
            new NamedType(SiteMessage.Links.class, "S.Links"),
            new NamedType(SiteMessage.Measure.class, "S.Measure"),
            new NamedType(SiteMessage.Measured.class, "S.Measured"),
            new NamedType(MemberMessage.BuiltBy.class, "M.BuiltBy"),
            new NamedType(NiceMessage.HeartBeat.class, "N.HeartBeat"),
            new NamedType(NiceMessage.LeaderHeartBeat.class, "N.LeaderHeartBeat"),
            new NamedType(NiceMessage.Probe.class, "N.Probe"),
            new NamedType(NiceMessage.ProbeReply.class, "N.ProbeReply"),
            new NamedType(NiceMessage.Query.class, "N.Query"),
            new NamedType(NiceMessage.QueryReply.class, "N.QueryReply"),
            new NamedType(NiceMessage.JoinCluster.class, "N.JoinCluster"),
            new NamedType(NiceMessage.JoinRefused.class, "N.JoinRefused"),
            new NamedType(NiceMessage.NotMember.class, "N.NotMember"),
            new NamedType(NiceMessage.Remove.class, "N.Remove"),
            new NamedType(NiceMessage.LeaderTransfer.class, "N.LeaderTransfer"),
            new NamedType(NiceMessage.MergeRequest.class, "N.MergeRequest"),
            new NamedType(NiceMessage.MergeInvite.class, "N.MergeInvite"),
            new NamedType(NiceMessage.PollRendezvous.class, "N.PollRendezvous"),
            new NamedType(NiceMessage.PollReply.class, "N.PollReply"),
            new NamedType(MeshMessage.Refresh.class, "M.Refresh"),
            new NamedType(MeshMessage.LinkRequest.class, "M.LinkRequest"),
            new NamedType(MeshMessage.LinkReply.class, "M.LinkReply"),
            new NamedType(MeshMessage.Unlink.class, "M.Unlink"),
            new NamedType(MeshMessage.Probe.class, "M.Probe"),
            new NamedType(MeshMessage.ProbeReply.class, "M.ProbeReply"),
            new NamedType(PlanMessage.Here.class, "P.Here"),
            new NamedType(PlanMessage.Heard.class, "P.Heard"),
            new NamedType(PlanMessage.Placed.class, "P.Placed"),
            new NamedType(PlanMessage.Refused.class, "P.Refused"),
            new NamedType(PlanMessage.Bye.class, "P.Bye"),
            new NamedType(PlanMessage.Probe.class, "P.Probe"),
            new NamedType(PlanMessage.ProbeReply.class, "P.ProbeReply"));

    private static final List<Class<?>> PARTS = List.of(
            NodeId.class,
            Member.class,
            Rank.class,
            Site.class,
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

    /** Registers all kinds of messages. */
    public TreeJacksonModule() {
        super("banyan-tree", TreeMessage.class, KINDS, PARTS);
    }
}
