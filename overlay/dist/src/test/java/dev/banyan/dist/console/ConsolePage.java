package dev.banyan.dist.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Operates the console in a browser, by the words that an operator sees. */
record ConsolePage(ChromeDriver browser) {

    /** Loads a login URL in a fresh page, and opens a view. */
    void open(String url, String view) {
        browser.get("about:blank");
        browser.get(url.strip());
        click(view);
    }

    /** Waits for the first enabled and visible control with this text. */
    WebElement control(String label) {
        return find("", label);
    }

    private WebElement find(String parent, String label) {
        By control =
                By.xpath(parent + "//*[self::a or self::button or self::summary or self::label][normalize-space()=\""
                        + label + "\" and not(@disabled) and not(ancestor-or-self::*[@hidden])]");
        return await(label)
                .until(() -> browser.findElements(control), found -> !found.isEmpty())
                .getFirst();
    }

    void click(String label) {
        control(label).click();
    }

    /** Waits for a control in the card of a deployment. */
    WebElement controlOf(String title, String label) {
        return find("//li[h2[normalize-space(text())='" + title + "']]", label);
    }

    /** Agrees to the open question, and returns it. */
    String confirm(String label) {
        WebElement agree = find("//dialog", label);
        String question = text("dialog h2");
        agree.click();
        return question;
    }

    /** Reads the visible matches in one step, because the page redraws while it runs. */
    List<String> texts(String selector) {
        Object found = browser.executeScript("""
                return [...document.querySelectorAll(arguments[0])]
                    .filter(element => element.checkVisibility())
                    .map(element => element.innerText.replace(/\\s+/g, " ").trim())""", selector);
        return ((List<?>) found).stream().map(Object::toString).toList();
    }

    String text(String selector) {
        return String.join("\n", texts(selector));
    }

    void awaitText(String selector, String... parts) {
        await().untilAsserted(() -> assertThat(text(selector)).contains(parts));
    }

    /** What the browser has logged since the last call. */
    List<LogEntry> log() {
        return browser.manage().logs().get(LogType.BROWSER).getAll();
    }

    /** Leaves a picture in {@code target/console}. */
    void screenshot(String name) throws IOException {
        Files.write(
                Files.createDirectories(Path.of("target/console")).resolve(name),
                browser.getScreenshotAs(OutputType.BYTES));
    }
}
