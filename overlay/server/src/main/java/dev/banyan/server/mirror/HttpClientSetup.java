package dev.banyan.server.mirror;

import java.util.List;

/** The configuration that points a client at one port of the HTTP mirror. */
record HttpClientSetup(int port, MirroredOrigin origin) {
    private String mirror() {
        return "http://127.0.0.1:" + port;
    }

    List<String> huggingFace() {
        return List.of(
                "# If the hub is " + origin.base() + ":", "export HF_ENDPOINT=" + mirror() + " HF_HUB_DISABLE_XET=1");
    }

    List<String> apt() {
        return List.of(
                "# In /etc/apt/sources.list and sources.list.d, replace " + origin.base() + " with " + mirror() + ":",
                "deb " + mirror() + " SUITE COMPONENT",
                "# For a login, add to /etc/apt/auth.conf: machine " + mirror() + " login USER password PASSWORD");
    }

    List<String> maven() {
        return List.of(
                // XML comments must not contain two hyphens in a row.
                "<!-- In <mirrors> of ~/.m2/settings.xml. Set mirrorOf to the ID of the repository "
                        + origin.base().replace("--", "-%2D") + " -->",
                "<!-- For a login, add a <server> with the ID of this mirror. -->",
                "<mirror>",
                "  <id>banyan-" + port + "</id>",
                "  <mirrorOf>central</mirrorOf>",
                "  <url>" + mirror() + "</url>",
                "</mirror>");
    }

    List<String> curl() {
        return List.of("# Instead of " + origin.base() + "/PATH:", "curl -fO " + mirror() + "/PATH");
    }

    List<String> pip() {
        String path = origin.base().matches(".*/\\+?simple") ? "/" : "/simple/";
        return List.of("# If the index is " + origin.base() + path + ":", "export PIP_INDEX_URL=" + mirror() + path);
    }

    List<String> npm() {
        return List.of("# If the registry is " + origin.base() + ":", "export npm_config_registry=" + mirror() + "/");
    }
}
