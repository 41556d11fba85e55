package dev.pharos.console.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** Debian's Chromium, used as a person would: by the texts on the screen. Each method waits for what it needs. */
final class Browser implements AutoCloseable {
    private static final File CHROMIUM = new File("/usr/bin/chromium");
    private static final File DRIVER = new File("/usr/bin/chromedriver");

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    static void requireInstalled() {
        Prerequisites.require(
                CHROMIUM.canExecute() && DRIVER.canExecute(), "the packages chromium and chromium-driver");
    }

    static Browser start() {
        requireInstalled();
        ChromeOptions options = new ChromeOptions()
                .setBinary(CHROMIUM)
                .addArguments("--headless", "--no-sandbox", "--disable-dev-shm-usage", "--disable-gpu", "--lang=en-US")
                .addArguments("--disable-background-networking", "--disable-component-update", "--no-proxy-server")
                .addArguments(
                        "--host-resolver-rules=MAP rebound.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        options.setAcceptInsecureCerts(true);
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.WARNING);
        options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
        ChromeDriverService service =
                new ChromeDriverService.Builder().usingDriverExecutable(DRIVER).build();
        Browser browser = new Browser(new ChromeDriver(service, options));
        browser.driver.manage().timeouts().scriptTimeout(Await.TIMEOUT);
        browser.resize(1360, 860);
        return browser;
    }

    ChromeDriver driver() {
        return driver;
    }

    void resize(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Loads the console anew, as from a shared link. */
    void open(String clientUrl, String view) {
        driver.get("about:blank");
        driver.get(clientUrl + "/ui/#/" + view);
    }

    String view() {
        return driver.getCurrentUrl().replaceFirst(".*#/", "");
    }

    Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** Returns the text of the page with single spaces. */
    String text() {
        return ((String) run("return document.body.innerText")).replaceAll("\\s+", " ");
    }

    void awaitText(String... parts) {
        Await.until(
                () -> Stream.of(parts).allMatch(text()::contains),
                () -> "expected " + List.of(parts) + " in: " + describe());
    }

    void awaitMatch(String regex) {
        Await.until(
                () -> Pattern.compile(regex).matcher(text()).find(), () -> "expected " + regex + " in: " + describe());
    }

    void awaitNoText(String part) {
        Await.until(() -> !text().contains(part), () -> "expected no " + part + " in: " + describe());
    }

    private String describe() {
        return text() + " " + errors();
    }

    /** Runs an action on an element, again if the page replaced or covered the element meanwhile. */
    private void use(String xpath, Consumer<WebElement> action) {
        Await.until(
                () -> {
                    try {
                        boolean hasDialog =
                                !driver.findElements(By.tagName("dialog")).isEmpty();
                        action.accept(driver.findElement(By.xpath((hasDialog ? "//dialog" : "") + xpath)));
                        return true;
                    } catch (WebDriverException notYet) {
                        return false;
                    }
                },
                () -> "expected " + xpath + " in: " + describe());
    }

    private static String control(String name) {
        return "//*[self::a or self::button or self::label][starts-with(normalize-space(), '%s') or @aria-label='%1$s']"
                .formatted(name);
    }

    /** Clicks the first link, button or label whose name begins with a text. */
    void click(String name) {
        use(control(name), WebElement::click);
    }

    void clickInRow(String rowText, String name) {
        use("//tr[contains(., '%s')]".formatted(rowText) + control(name), WebElement::click);
    }

    /** Clicks the button that submits a dialog, and waits until the change is made. */
    void confirm(String name) {
        use("//button[normalize-space()='%s']".formatted(name), WebElement::click);
        Await.until(
                () -> driver.findElements(By.tagName("dialog")).isEmpty(),
                () -> "the dialog stays open: " + describe());
    }

    void type(String label, CharSequence... text) {
        use(
                "//*[self::input or self::textarea][@aria-label='%s' or parent::label/span='%1$s']".formatted(label),
                field -> {
                    field.sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE);
                    field.sendKeys(text);
                });
    }

    void choose(String option) {
        use("//option[normalize-space()='%s']".formatted(option), WebElement::click);
    }

    void press(CharSequence... keys) {
        driver.switchTo().activeElement().sendKeys(keys);
    }

    void logIn(String user, String password) {
        awaitText("Log in to Pharos");
        type("User", user);
        type("Password", password, Keys.ENTER);
    }

    /** Returns the errors of scripts and the violations of the security policy since the last call. */
    List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .filter(message -> !message.contains("Failed to load resource") && !message.contains("net::ERR_"))
                .toList();
    }

    /** Checks the page with all default rules of axe-core, and that it fits the width of the window. */
    void assertAccessible() throws IOException {
        if (!(Boolean) run("return 'axe' in window")) {
            try (InputStream axe = requireNonNull(Browser.class.getResourceAsStream("/axe.min.js"))) {
                run(new String(axe.readAllBytes(), UTF_8));
            }
        }
        Object violations = driver.executeAsyncScript("""
                axe.run({preload: false}).then(({violations}) => arguments[0](violations.flatMap(
                    ({id, nodes}) => nodes.map(node => `${id}: ${node.html} ${node.failureSummary}`))));
                """);
        assertThat(violations).as(view()).isEqualTo(List.of());
        Object isTooWide = run("""
                return [document.documentElement, document.querySelector('main')]
                    .some(each => each.scrollWidth > each.clientWidth)""");
        assertThat(isTooWide).as("%s scrolls sideways", view()).isEqualTo(false);
    }

    /** Saves a picture in {@code target/screenshots}; {@code docs/operate/console.md} shows some of them. */
    void screenshot(String name) throws IOException {
        Path folder = Files.createDirectories(Path.of("target", "screenshots"));
        Files.write(folder.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    }

    @Override
    public void close() {
        driver.quit();
    }
}
