package dev.banyan.dist.ci;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Checks the Surefire reports of one Maven run. The CI scripts launch this source file directly, also after a failed build, so it may use only the
 * JDK.
 */
public final class TestReports {
    private static final String ALLOWED_SKIPS = ".ci/allowed-skips";
    private static final int SLOWEST_SHOWN = 10;

    /** As in {@code overlay/server/target/surefire-reports/TEST-Name.xml}. */
    private static final int REPORT_DEPTH_MAX = 5;

    private record Suite(String module, String name, double seconds, int tests) {
        String row() {
            return String.format(Locale.ROOT, "%.1f\t%d\t%s\t%s", seconds, tests, module, name);
        }
    }

    private final Path root;
    private final List<String> mavenOptions;
    private final Set<String> allowedSkips = new TreeSet<>();
    private final Set<String> problems = new TreeSet<>();
    private final List<Suite> suites = new ArrayList<>();
    private int passed;
    private int failed;
    private int skipped;

    TestReports(Path root, List<String> mavenOptions) {
        this.root = root;
        this.mavenOptions = mavenOptions;
    }

    /** Takes the name of the run and its Maven options, and exits with 1 unless {@link #check} succeeds. */
    public static void main(String[] arguments) throws IOException {
        TestReports reports = new TestReports(Path.of("."), List.of(arguments).subList(1, arguments.length));
        System.exit(reports.check(arguments[0], System.out) ? 0 : 1);
    }

    /** Records the durations, prints a summary, and returns whether tests ran without a failure or an unlisted skip. */
    boolean check(String run, PrintStream out) throws IOException {
        readAllowedSkips();
        try (Stream<Path> reports = Files.find(root, REPORT_DEPTH_MAX, (file, attributes) -> isReport(file))) {
            for (Path report : reports.toList()) {
                read(report);
            }
        }
        if (passed + failed == 0) {
            problems.add("No test ran.");
        }
        List<String> rows = suites.stream()
                .sorted(Comparator.comparingDouble(Suite::seconds).reversed())
                .map(Suite::row)
                .toList();
        Path times = Files.createDirectories(root.resolve("target/banyan/test-times"))
                .resolve(run + ".tsv");
        Files.write(times, rows);
        out.println("Slowest test classes (seconds, tests); all are in " + times.normalize() + ":");
        rows.stream().limit(SLOWEST_SHOWN).forEach(out::println);
        problems.forEach(out::println);
        out.println(run + ": " + passed + " passed, " + failed + " failed, " + skipped + " skipped");
        return problems.isEmpty();
    }

    private static boolean isReport(Path file) {
        return file.toString().replace('\\', '/').matches(".*/target/surefire-reports/TEST-[^/]*\\.xml");
    }

    private void readAllowedSkips() throws IOException {
        for (String line : Files.readAllLines(root.resolve(ALLOWED_SKIPS))) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] testAndReason = line.strip().split("\\s+", 2);
            if (testAndReason.length == 2) {
                allowedSkips.add(testAndReason[0]);
            } else {
                problems.add(ALLOWED_SKIPS + " gives no reason for " + testAndReason[0]);
            }
        }
    }

    private void read(Path report) throws IOException {
        Element xml = parse(report);
        List<Element> tests = children(xml, "testcase");
        Suite suite = new Suite(
                root.relativize(report.getParent().getParent().getParent()).toString(),
                xml.getAttribute("name").replaceAll(".*\\.", ""),
                Double.parseDouble(xml.getAttribute("time").replace(",", "")),
                tests.size());
        suites.add(suite);
        String className = identifier(suite.name());
        if (tests.isEmpty()) {
            skip(className, "the class ran no test");
        }
        for (Element test : tests) {
            String method = identifier(test.getAttribute("name"));
            String name = method.isEmpty() ? className : className + "#" + method;
            List<Element> skips = children(test, "skipped");
            if (!children(test, "failure").isEmpty() || !children(test, "error").isEmpty()) {
                failed++;
                problems.add("FAILED " + name + "; repeat it with:\n  " + command(suite.module(), className));
            } else if (skips.isEmpty()) {
                passed++;
            } else {
                String reason = skips.get(0).getAttribute("message") + "\n"
                        + skips.get(0).getTextContent();
                skip(name, reason.strip().lines().findFirst().orElse("no reason given"));
            }
        }
    }

    private void skip(String test, String reason) {
        skipped++;
        if (!allowedSkips.contains(test)) {
            problems.add("SKIPPED " + test + ": " + reason + "\n  Provide what it needs, or list it with a reason in "
                    + ALLOWED_SKIPS + ".");
        }
    }

    /** Returns the command that runs one class with the options, and so the seeds, of this run. */
    private String command(String module, String className) {
        Stream<String> selection =
                Stream.of("-pl", module, "-am", "-Dtest=" + className, "-Dsurefire.failIfNoSpecifiedTests=false");
        Stream<String> options = mavenOptions.stream()
                .filter(option -> !option.startsWith("-Dtest=") && !option.startsWith("-Dsurefire.failIfNo"))
                .map(option -> option.replace("-Plint,", "-P"));
        return Stream.concat(options, selection)
                .map(word -> word.matches("[\\w./,=:-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "mvn verify ", ""));
    }

    /** Removes parameters, the names of nested classes and the suffixes of repeated runs. */
    private static String identifier(String name) {
        return name.replaceAll("(?s)\\W.*", "");
    }

    private static List<Element> children(Element parent, String tag) {
        NodeList found = parent.getElementsByTagName(tag);
        return IntStream.range(0, found.getLength())
                .mapToObj(index -> (Element) found.item(index))
                .toList();
    }

    private static Element parse(Path report) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read " + report, e);
        }
    }
}
