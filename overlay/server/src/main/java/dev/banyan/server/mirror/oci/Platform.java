package dev.banyan.server.mirror.oci;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.base.platform.OperatingSystem;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The operating system and processor that an image is built for. The constructor normalizes aliases and default variants as containerd does.
 *
 * @param os such as {@code linux}
 * @param osVersion such as {@code 10.0.17763}; empty for any
 * @param architecture such as {@code amd64}
 * @param variant such as {@code v7}; empty for the architecture's baseline
 */
public record Platform(String os, String osVersion, String architecture, String variant) {
    private static final Pattern SYNTAX =
            Pattern.compile("(?:([\\w-]+)(?:\\(([\\w.-]+)\\))?/)?([\\w-]+)(?:/([\\w.-]+))?");
    private static final Pattern VARIANT_LEVEL = Pattern.compile("(?:v|power|rva)(\\d{1,3})(?:\\.(\\d{1,2})|u64)?");
    private static final int MINORS_PER_MAJOR = 100;
    private static final int LAST_RESORT_DISTANCE = 1_000_000;

    public Platform {
        os = os.toLowerCase(Locale.ROOT).replaceFirst("^macos$", "darwin");
        architecture = architecture.toLowerCase(Locale.ROOT);
        variant = variant.toLowerCase(Locale.ROOT).replaceFirst("^(?=\\d)", "v").replaceFirst("\\.0$", "");
        variant = switch (architecture + "/" + variant) {
            case "amd64/v1", "x86_64/v1", "x86-64/v1", "arm64/v8", "aarch64/v8", "ppc64le/power8", "riscv64/rva20u64" ->
                "";
            case "arm/", "armhf/" -> "v7";
            case "armel/" -> "v6";
            default -> variant;
        };
        architecture = switch (architecture) {
            case "x86_64", "x86-64" -> "amd64";
            case "aarch64" -> "arm64";
            case "armhf", "armel" -> "arm";
            case "i386", "x86" -> "386";
            default -> architecture;
        };
    }

    /**
     * Reads {@code linux/arm64}, {@code linux/arm/v7} or {@code windows(10.0.17763)/amd64}. An architecture alone
     * implies Linux, and an OS alone implies this machine's architecture.
     *
     * @throws IllegalArgumentException if it is not a valid platform
     */
    public static Platform parse(String text) {
        Matcher matcher = SYNTAX.matcher(
                text.matches("linux|windows|darwin|freebsd")
                        ? text + "/" + ofThisMachine().architecture()
                        : text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a valid platform; write it as linux/amd64 or linux/arm/v7");
        }
        return new Platform(
                Objects.requireNonNullElse(matcher.group(1), "linux"),
                Objects.requireNonNullElse(matcher.group(2), ""),
                matcher.group(3),
                Objects.requireNonNullElse(matcher.group(4), ""));
    }

    /** Reads the {@code platform} object of an image index. */
    public static Platform of(JsonNode json) {
        return new Platform(
                json.path("os").asText(""),
                json.path("os.version").asText(""),
                json.path("architecture").asText(""),
                json.path("variant").asText(""));
    }

    /** The platform of containers on this machine. */
    public static Platform ofThisMachine() {
        return new Platform("linux", "", OperatingSystem.architecture(), "");
    }

    /**
     * Ranks an image for machines of this platform; the lowest number fits best, and empty means that it does not fit.
     * An image for an earlier variant also fits. If the image or this platform has no variant, an image whose variant
     * would not otherwise fit is accepted as a last resort.
     */
    public OptionalInt distanceTo(Platform image) {
        if (!os.equals(image.os)
                || !architecture.equals(image.architecture)
                || !(osVersion.isEmpty()
                        || image.osVersion.isEmpty()
                        || (image.osVersion + ".").startsWith(osVersion + "."))) {
            return OptionalInt.empty();
        }
        int distance = variantLevel() - image.variantLevel();
        if (variant.equals(image.variant) || (distance > 0 && image.variantLevel() >= 0)) {
            return OptionalInt.of(distance);
        }
        return variant.isEmpty() || image.variant.isEmpty()
                ? OptionalInt.of(LAST_RESORT_DISTANCE + image.variantLevel())
                : OptionalInt.empty();
    }

    /** Returns a number that is higher for later variants: 0 for the baseline, and -1 for a variant that has no known order. */
    private int variantLevel() {
        Matcher level = VARIANT_LEVEL.matcher(variant);
        if (!level.matches()) {
            return variant.isEmpty() ? 0 : -1;
        }
        return MINORS_PER_MAJOR * Integer.parseInt(level.group(1))
                + Integer.parseInt(Objects.requireNonNullElse(level.group(2), "0"));
    }

    @Override
    public String toString() {
        return os + (osVersion.isEmpty() ? "" : "(" + osVersion + ")") + "/" + architecture
                + (variant.isEmpty() ? "" : "/" + variant);
    }
}
