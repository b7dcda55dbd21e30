package dev.banyan.server;

import static java.util.Map.entry;

import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.JsonFields;
import dev.banyan.overlay.Recording;
import dev.banyan.overlay.base.storage.DurableBackup;
import dev.banyan.overlay.base.storage.PruneReport;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.access.AuditEntry;
import dev.banyan.server.access.GrantReport;
import dev.banyan.server.admin.json.AnswersReport;
import dev.banyan.server.admin.json.ConsoleCode;
import dev.banyan.server.admin.json.DeploymentEnvironments;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.LimitsReport;
import dev.banyan.server.admin.json.PostReceipt;
import dev.banyan.server.admin.json.PublishReport;
import dev.banyan.server.admin.json.PurgeReport;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.json.QuestionLine;
import dev.banyan.server.admin.json.ReleasesReport;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.StorageReport;
import dev.banyan.server.admin.json.TopicLine;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.admin.json.TransferLinks;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.UploadReport;
import dev.banyan.server.admin.json.UploadState;
import dev.banyan.server.admin.json.WhyReport;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * The responses of the admin API and the output of {@code --json} keep their released fields. The fields are read from
 * the types, so the test includes those that appear only with TLS, sites or failures.
 */
class ReleasedJsonTest {
    @Test
    void everyReleasedFieldRemains() throws IOException, ClassNotFoundException {
        Map<String, Class<?>> records = Map.ofEntries(
                entry("access grant", GrantReport.class),
                entry("access log entry", AuditEntry.class),
                entry("answers", AnswersReport.class),
                entry("console code", ConsoleCode.class),
                entry("deploy --dry-run", DeploymentPlan.class),
                entry("deployment", DeploymentReport.class),
                entry("deployment environments", DeploymentEnvironments.class),
                entry("deployment history", DeploymentHistory.class),
                entry("doctor", cliRecord("inspect.DoctorCommand$Report")),
                entry("get", cliRecord("download.GetCommand$Result")),
                entry("health", Health.class),
                entry("image", ImageLine.class),
                entry("image push", PushReport.class),
                entry("journal", cliRecord("client.AdminClient$Events")),
                entry("limits", LimitsReport.class),
                entry("members", cliRecord("client.AdminClient$Members")),
                entry("post receipt", PostReceipt.class),
                entry("publish", PublishReport.class),
                entry("purge", PurgeReport.class),
                entry("question", QuestionLine.class),
                entry("receive", cliRecord("transfer.FileReception$Result")),
                entry("releases", ReleasesReport.class),
                entry("reload", ReloadReport.class),
                entry("revocations", cliRecord("client.AdminClient$Revocations")),
                entry("revoke", RevocationReport.class),
                entry("send", SendReport.class),
                entry("state tables", cliRecord("client.StateClient$Tables")),
                entry("state values", cliRecord("client.StateClient$Values")),
                entry("status", NodeStatus.class),
                entry("store backup", DurableBackup.class),
                entry("store entry", cliRecord("download.StoreCommand$Entry")),
                entry("store prune", PruneReport.class),
                entry("store usage", StorageReport.class),
                entry("token", cliRecord("identity.TokenCommand$Line")),
                entry("topic", TopicReport.class),
                entry("topic message", TopicLine.class),
                entry("topics", cliRecord("inspect.TopicCommand$Overview")),
                entry("transfer links", TransferLinks.class),
                entry("transfer members", TransferMembers.class),
                entry("transfers", cliRecord("client.TransferClient$Transfers")),
                entry("tree", TreeReport.class),
                entry("upload", UploadReport.class),
                entry("upload state", UploadState.class),
                entry("version", cliRecord("node.VersionCommand$Versions")),
                entry("why", WhyReport.class));

        Recording.of("json").verify(JsonFields.of(records));
    }

    /** Loads a record of the command line by name, because most of them are not public. */
    private static Class<?> cliRecord(String name) throws ClassNotFoundException {
        return Class.forName("dev.banyan.server.cli." + name);
    }
}
