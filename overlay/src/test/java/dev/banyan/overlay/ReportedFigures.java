package dev.banyan.overlay;

import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Prints the figures that tests give to JUnit's {@code TestReporter}, which Maven would drop. JUnit finds it by META-INF/services. */
public final class ReportedFigures implements TestExecutionListener {
    @Override
    public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
        entry.getKeyValuePairs().forEach((what, figure) -> System.out.println(what + ": " + figure));
    }
}
