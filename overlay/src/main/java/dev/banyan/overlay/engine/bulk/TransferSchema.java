package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.actor.MessageSchema;
import dev.banyan.tree.actor.MessageSchema.Kind;
import java.util.List;

/** The wire names of the messages and member states of transfers, which travel on tree links. */
public final class TransferSchema {
    private static final MessageSchema SCHEMA = new MessageSchema(
            List.of(
                    new Kind(TransferMessage.Announce.class, "T.Announce"),
                    new Kind(TransferMessage.Ended.class, "T.Ended"),
                    new Kind(TransferMessage.Results.class, "T.Results"),
                    new Kind(TransferMessage.Plan.class, "T.Plan"),
                    new Kind(TransferMessage.Routes.class, "T.Routes"),
                    new Kind(TransferMessage.RouteWanted.class, "T.RouteWanted"),
                    new Kind(TransferMessage.RecipientsNamed.class, "T.RecipientsNamed"),
                    new Kind(TransferMessage.Progress.class, "T.Progress"),
                    new Kind(TransferMessage.Limit.class, "T.Limit"),
                    new Kind(TransferMessage.Signed.class, "T.Signed"),
                    new Kind(TransferMessage.AccessTold.class, "T.AccessTold"),
                    new Kind(TransferMessage.Missed.class, "T.Missed"),
                    new Kind(TransferMessage.RecipientsJoined.class, "T.TakersJoined"),
                    new Kind(TransferMessage.RecipientsLeft.class, "T.TakersLeft"),
                    new Kind(TransferMessage.ClaimFetch.class, "T.ClaimFetch"),
                    new Kind(TransferMessage.FetchGranted.class, "T.FetchGranted"),
                    new Kind(TransferMessage.FetchProgressed.class, "T.FetchProgressed"),
                    new Kind(TransferMessage.LeaseOffered.class, "T.LeaseOffered"),
                    new Kind(TransferMessage.ContentSought.class, "T.ContentSought"),
                    new Kind(TransferMessage.ContentKept.class, "T.ContentKept"),
                    new Kind(TransferMessage.CachesSearched.class, "T.CachesSearched"),
                    new Kind(TransferMessage.SlotWanted.class, "T.SlotWanted"),
                    new Kind(TransferMessage.SlotGranted.class, "T.SlotGranted"),
                    new Kind(TransferMessage.Reachability.class, "T.Reachability"),
                    new Kind(MemberState.Waiting.class, "M.Waiting"),
                    new Kind(MemberState.Receiving.class, "M.Receiving"),
                    new Kind(MemberState.Verified.class, "M.Verified"),
                    new Kind(MemberState.Failed.class, "M.Failed"),
                    new Kind(MemberState.Gone.class, "M.Gone"),
                    new Kind(MemberState.Left.class, "M.Left")),
            List.of(new MessageSchema.Substitute<>(
                    TransferHeader.class, WireHeader.class, WireHeader::of, WireHeader::toHeader)));

    private TransferSchema() {}

    /** Returns a codec that rejects messages longer than {@code messageBytesMax}. */
    public static CborCodec<TransferMessage> codec(int messageBytesMax) {
        return new CborCodec<>(TransferMessage.class, SCHEMA, messageBytesMax);
    }
}
