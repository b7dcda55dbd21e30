package dev.banyan.overlay.node.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

class DependencyFilterTest {
    private static boolean[] match(Map<String, Object> properties, String... candidates) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", properties));
        DependencyFilter filter = new DependencyFilter();
        filter.setEnvironment(environment);
        // An application without further libraries.
        filter.setBeanClassLoader(ClassLoader.getPlatformClassLoader());
        return filter.match(candidates, null);
    }

    @Test
    void nettyIsConfiguredOnlyOnRequest() {
        assertThat(match(Map.of(), DependencyFilter.BOOT_3_NETTY, null, "other"))
                .containsExactly(false, true, true);
        assertThat(match(Map.of("spring.netty.leak-detection", "paranoid"), DependencyFilter.BOOT_3_NETTY))
                .containsExactly(true);
    }

    @Test
    void jacksonIsConfiguredOnlyOnRequest() {
        assertThat(match(Map.of(), DependencyFilter.BOOT_3_JACKSON)).containsExactly(false);
        assertThat(match(
                        Map.of("spring.http.converters.preferred-json-mapper", "jackson"),
                        DependencyFilter.BOOT_3_JACKSON))
                .containsExactly(true);
    }

    @Test
    void anApplicationWithoutJackson3KeepsItsEndpointMapper() {
        assertThat(match(Map.of(), DependencyFilter.BOOT_4_JACKSON_2)).containsExactly(true);
    }
}
