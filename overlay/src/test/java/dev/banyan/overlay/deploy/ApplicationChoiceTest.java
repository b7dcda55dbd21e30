package dev.banyan.overlay.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.DeployHook;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.Assignment;
import dev.banyan.overlay.deploy.core.Commands;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.Retention;
import dev.banyan.overlay.deploy.core.Strategy;
import dev.banyan.overlay.deploy.core.Survey;
import dev.banyan.overlay.deploy.image.NeededImages;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ApplicationChoiceTest {
    private static final Content FILES = new Content("a".repeat(64), "b".repeat(64), 1, false, "", List.of());
    private static final DeployOptions HOOKED =
            DeployOptions.defaults().withHooks(Map.of(DeployHook.BEFORE_ROLLOUT, List.of("migrate")));
    private static final Report OPTED_IN =
            Report.of(Report.State.BEHIND, "").withFlagIf(Report.Flag.APPLICATION_HOOKS, true);

    /** Each member matches the selector {@code name=MEMBER}. */
    private static Survey survey(Report second) {
        return new Survey(
                new TreeMap<>(Map.of("web-1", OPTED_IN, "web-2", second)),
                List.of(),
                Map.of(),
                (member, selector) -> selector.isEmpty() || selector.equals("name=" + member));
    }

    private static ApplicationChoice choice(Ledger ledger, Report second, PushedImage... images) {
        return new ApplicationChoice(
                new DeploymentKey("shop", ""), "", ledger, survey(second), new ImageCatalog(List.of(images)));
    }

    private static Generation withMigration() {
        Strategy.Gate gate = new Strategy.Gate(Duration.ZERO, Duration.ZERO, 0, true, 50);
        return new Commands("shop", "ci", Ledger.EMPTY, survey(OPTED_IN))
                .deploy(
                        new Commands.Stamp("0".repeat(16), 0, ""),
                        Assignment.of(
                                "", FILES.with(choice(Ledger.EMPTY, OPTED_IN).ofBuild(HOOKED)), ""),
                        List.of(),
                        new Strategy(0, 0, false, Duration.ZERO, false, false, gate, 1),
                        false);
    }

    private static PushedImage image(int push, String tag, String selector) {
        return new PushedImage(
                new PushedImage.Push(push, "ci", push, selector),
                "shop",
                tag,
                "sha256:" + Sha256.hex("" + push),
                FILES,
                false,
                1);
    }

    @Test
    void theMemberForTheMigrationOfAVersionIsChosenWithTheCommand() {
        assertThat(withMigration().progress().migration().member()).isEqualTo("web-1");
    }

    @Test
    void aPromotionDropsTheRunningHooksOnlyOnRequest() {
        ApplicationChoice choice = choice(Ledger.EMPTY.with(withMigration()), OPTED_IN);

        assertThatThrownBy(() -> choice.ofPromoted(Application.NONE, DeployOptions.defaults()))
                .hasMessageContaining("--no-hooks");
        assertThat(choice.ofPromoted(Application.NONE, DeployOptions.defaults().withHooks(Map.of())))
                .isEqualTo(Application.NONE);
    }

    @Test
    void aTagIsResolvedAsTheTargetsSeeIt() {
        DeployOptions options = DeployOptions.defaults().withImages(List.of("shop:main"));
        PushedImage everywhere = image(1, "main", "");

        assertThat(choice(Ledger.EMPTY, OPTED_IN, everywhere, image(2, "main", "name=db"))
                        .ofBuild(options)
                        .images())
                .containsExactly(Application.Image.of(everywhere));
        assertThatThrownBy(() -> choice(Ledger.EMPTY, OPTED_IN, everywhere, image(2, "main", "name=web-2"))
                        .ofBuild(options))
                .hasMessageContaining("different images");
    }

    @Test
    void aNeededImageDoesNotExpireAndItsTagDoesNotReturnToIt() {
        PushedImage needed = image(1, "main", "");
        PushedImage between = image(2, "main", "");
        PushedImage unrelated = image(4, "other", "");
        ImageCatalog catalog = new ImageCatalog(List.of(needed, between, image(3, "main", ""), unrelated));

        assertThat(catalog.expiredBy(
                        List.of(image(5, "next", "")), List.of(Application.Image.of(needed)), Retention.RECORDED))
                .containsExactlyInAnyOrder(between, unrelated);
    }

    @Test
    void imagesThatWouldShareAVariableGetNone() {
        List<Application.Image> images = List.of(
                new Application.Image("a/web", "sha256:1"),
                new Application.Image("b/web", "sha256:2"),
                new Application.Image("team/shop-api", "sha256:3"));

        assertThat(NeededImages.variables(images, 5000))
                .containsOnlyKeys("BANYAN_IMAGE", "BANYAN_IMAGES", "BANYAN_IMAGE_SHOP_API")
                .containsEntry("BANYAN_IMAGE_SHOP_API", "localhost:5000/team/shop-api@sha256:3");
    }
}
