package dev.banyan.dist.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Repository;
import dev.banyan.overlay.group.status.BuildVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The README's commands, with the archive on one machine and then with the Debian package on two, and from a CI runner. */
@Tag("manual")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ReadmeTest {
    private static final Path README = Repository.ROOT.resolve("README.md");
    private static final String RUN_STEP = "- run: ";

    @Test
    void theCommandsWorkFromTopToBottom(@TempDir Path directory) throws IOException {
        try (Lab lab = new Lab(directory);
                Walkthrough page = new Walkthrough(README)) {
            Machine laptop = lab.boot("laptop", "runtimes");
            laptop.run("tar xf /packages/banyan-" + BuildVersion.get() + ".tar.gz --strip-components 1 -C /srv");
            laptop.startDocker();

            page.skip("apt-get install", "the lab cannot reach Debian's packages");
            assertThat(page.run(laptop, "banyan demo")).contains("14 of 14 survivors have the file", "2 killed");
            tryOneMachine(page, laptop);
            joinTwoMachines(page, lab);
        }
    }

    private static void tryOneMachine(Walkthrough page, Machine laptop) {
        assertThat(page.start(laptop, "banyan node")).contains("\nhttp://127.0.0.1:7371/console#");

        assertThat(page.run(laptop, "banyan deploy").lines().filter(line -> line.matches("v\\d")))
                .containsExactly("v2", "v2", "v2", "v1", "v1", "v1");

        assertThat(page.run(laptop, "image push")).containsPattern("saved (39|40)\\.\\d MB by patches");
        // Docker had the layer from its own build, so only a second pull reads it from the node.
        laptop.run("""
                docker image prune -af && docker create --name app localhost:5003/app:2 none &&
                docker cp app:/app.bin . && cmp app.bin /srv/data/image/app.bin""");

        assertThat(page.run(laptop, "banyan publish").lines().filter("hello"::equals))
                .hasSize(2);

        page.run(laptop, "banyan leave");
        laptop.awaitSuccess("! pgrep -x java");
    }

    private static void joinTwoMachines(Walkthrough page, Lab lab) throws IOException {
        Machine first = lab.boot("first", "systemd");
        first.run("dpkg -i /packages/banyan_*_all.deb");
        Machine second = lab.bootClone("second", first);

        page.run(first, "banyan init");
        first.copy("/srv/token", second);
        page.run(second, "banyan join");

        first.run("banyan deploy /etc/hostname");
        assertThat(second.run("cat /var/lib/banyan/received/hostname")).isEqualTo("first");

        deployFromCi(page, first, second, lab);
    }

    private static void deployFromCi(Walkthrough page, Machine deployer, Machine server, Lab lab) throws IOException {
        String token = page.run(deployer, "banyan access create")
                .lines()
                .filter(line -> line.startsWith("banyan-access"))
                .findFirst()
                .orElseThrow();
        Machine runner = lab.boot("runner", "systemd");
        runner.run("tar xf /packages/banyan-" + BuildVersion.get() + ".tar.gz --strip-components 1 -C /srv");
        runner.write("dist/index.html", "built by CI");

        runner.run("export PATH=/srv:$PATH BANYAN_TOKEN=" + token + "; " + ciStep());

        assertThat(server.run("cat /var/lib/banyan/received/shop/index.html")).isEqualTo("built by CI");
    }

    /** Returns the command of the README's workflow step. */
    private static String ciStep() throws IOException {
        return GuideText.blocks(README).stream()
                .filter(block -> block.language().equals("yaml"))
                .flatMap(block -> block.text().lines())
                .filter(line -> line.startsWith(RUN_STEP))
                .findFirst()
                .orElseThrow()
                .substring(RUN_STEP.length());
    }
}
