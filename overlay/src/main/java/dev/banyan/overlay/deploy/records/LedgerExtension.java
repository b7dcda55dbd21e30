package dev.banyan.overlay.deploy.records;

import static dev.banyan.overlay.deploy.records.LedgerCodec.readCount;
import static dev.banyan.overlay.deploy.records.LedgerCodec.readSelector;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.deploy.core.Assignment;
import dev.banyan.overlay.deploy.core.Attribution;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Migration;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Sharing;
import dev.banyan.overlay.deploy.core.StableVersions;
import dev.banyan.overlay.deploy.core.Strategy;
import dev.banyan.overlay.deploy.core.Targets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Writes and reads the sections that follow the original fields (format 1) of a {@link LedgerCodec} record. Each section begins with its
 * format number, 2 to 4, which is independent of the record's format tag. Earlier releases of Banyan ignore trailing
 * sections. Malformed input causes an {@link IllegalArgumentException}.
 */
final class LedgerExtension {
    private static final int DETAILS_FORMAT = 2;
    private static final int ATTRIBUTIONS_FORMAT = 3;
    private static final int OPTIONS_FORMAT = 4;
    private static final int OPTIONS_MAX = 64;

    private LedgerExtension() {}

    static void write(FieldWriter out, List<Generation> generations, List<Tombstone> tombstones) {
        // Each stable version is written once, in a table, because successive generations share most of them.
        List<Assignment> table = generations.stream()
                .flatMap(one -> one.intent().details().stream())
                .flatMap(details -> details.stable().assignments().stream())
                .distinct()
                .toList();
        out.number(DETAILS_FORMAT).list(table, (fields, one) -> {
            LedgerCodec.write(fields.text(one.selector()), one.content());
            fields.text(one.fingerprint()).texts(one.except());
        });
        generations.forEach(one -> write(out, one, table));
        write(out, tombstones).number(ATTRIBUTIONS_FORMAT);
        generations.stream()
                .map(one -> one.intent().attribution())
                .forEach(attribution -> out.text(attribution.subject()).text(attribution.job()));
        if (generations.stream().anyMatch(one -> !namedOptions(one).isEmpty())) {
            out.number(OPTIONS_FORMAT);
            generations.forEach(one -> out.list(
                    namedOptions(one),
                    (fields, option) -> fields.text(option.getKey()).number(option.getValue())));
        }
    }

    /** The rollout options of the strategy that have no field in formats 1 and 2. Format 4 stores them by name. */
    private static List<Map.Entry<String, Long>> namedOptions(Generation generation) {
        return generation.intent().strategy().extensions().entrySet().stream()
                .filter(option -> !option.getKey().equals(Strategy.BAKE))
                .toList();
    }

    private static Generation readNamedOptions(FieldReader in, Generation generation) {
        Intent intent = generation.intent();
        for (Map.Entry<String, Integer> option : in.list(OPTIONS_MAX, one -> Map.entry(one.text(), readCount(one)))) {
            Intent.Details details = intent.details()
                    .orElseThrow(() -> new IllegalArgumentException("an intent of format 1 has options"));
            intent = intent.with(intent.strategy().withExtension(option.getKey(), option.getValue()), details);
        }
        return new Generation(intent, generation.progress());
    }

    private static void write(FieldWriter out, Generation generation, List<Assignment> table) {
        Intent intent = generation.intent();
        out.flag(intent.details().isPresent());
        intent.details()
                .ifPresent(details -> out.number(intent.strategy().bake().toMillis())
                        .list(details.stable().assignments(), (fields, one) -> fields.number(table.indexOf(one)))
                        .text(details.fingerprint())
                        .text(details.scope())
                        .flag(details.immediate())
                        .texts(details.sharing().shared())
                        .texts(details.sharing().unshared()));
        Migration migration = generation.progress().migration();
        out.text(migration.state().name()).text(migration.member()).number(migration.run());
        Targets targets = generation.progress().targets();
        targets.missed().keySet().forEach(member -> out.flag(targets.switched().contains(member)));
    }

    static FieldWriter write(FieldWriter out, List<Tombstone> tombstones) {
        return out.list(
                tombstones,
                (fields, one) -> fields.text(one.group())
                        .text(one.key().encoded())
                        .number(one.number())
                        .text(one.id())
                        .flag(one.deletesFiles())
                        .text(one.author())
                        .number(one.createdMillis())
                        .text(one.selector()));
    }

    /** Adds the sections' fields to the generations, which must be in recorded order. Ignores later formats. */
    static LedgerCodec.Entry read(FieldReader in, String group, DeploymentKey key, List<Generation> generations) {
        if (!in.hasMore()) {
            return new LedgerCodec.Entry(group, key, new Ledger(generations), List.of());
        }
        if (in.number() != DETAILS_FORMAT) {
            throw new IllegalArgumentException("its format is unknown; upgrade Banyan");
        }
        List<Assignment> table = in.list(
                Ledger.GENERATIONS_MAX * StableVersions.SIZE_MAX,
                one -> new Assignment(
                        readSelector(one),
                        LedgerCodec.readContent(one),
                        one.text(),
                        one.list(Assignment.EXCEPTIONS_MAX, LedgerCodec::readSelector)));
        List<Generation> extended = new ArrayList<>();
        for (Generation one : generations) {
            extended.add(new Generation(
                    in.flag() ? readIntentDetails(in, one.intent(), table) : one.intent(),
                    readProgressDetails(in, one.progress())));
        }
        List<Tombstone> tombstones = in.list(
                Tombstone.COUNT_MAX,
                one -> new Tombstone(
                        one.text(),
                        DeploymentKey.decode(one.text()),
                        readCount(one),
                        LedgerCodec.readGenerationId(one),
                        one.flag(),
                        LedgerCodec.readNodeName(one),
                        one.number(),
                        readSelector(one)));
        if (in.hasMore() && in.number() == ATTRIBUTIONS_FORMAT) {
            extended.replaceAll(one ->
                    new Generation(one.intent().with(new Attribution(in.text(), in.text())), one.progress()));
        }
        if (in.hasMore() && in.number() == OPTIONS_FORMAT) {
            extended.replaceAll(one -> readNamedOptions(in, one));
        }
        return new LedgerCodec.Entry(group, key, new Ledger(extended), tombstones);
    }

    private static Intent readIntentDetails(FieldReader in, Intent intent, List<Assignment> table) {
        return intent.with(
                intent.strategy().withExtension(Strategy.BAKE, readCount(in)),
                new Intent.Details(
                        new StableVersions(
                                in.list(StableVersions.SIZE_MAX, one -> assignmentAt(table, readCount(one)))),
                        in.text(),
                        readSelector(in),
                        in.flag(),
                        new Sharing(LedgerCodec.readSharedPaths(in), in.texts(Sharing.PATHS_MAX))));
    }

    private static Assignment assignmentAt(List<Assignment> table, int index) {
        if (index >= table.size()) {
            throw new IllegalArgumentException("the index of a stable version is out of range");
        }
        return table.get(index);
    }

    private static Progress readProgressDetails(FieldReader in, Progress progress) {
        Migration migration = new Migration(Migration.State.valueOf(in.text()), in.text(), readCount(in));
        List<String> switched = new ArrayList<>();
        for (String member : progress.targets().missed().keySet()) {
            if (in.flag()) {
                switched.add(member);
            }
        }
        return progress.with(migration).with(progress.targets().withSwitched(switched));
    }
}
