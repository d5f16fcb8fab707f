package dev.concordat.participant.internal.spring.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

/** Tests the URL that an instance registers with the coordinators. */
class OwnAddressTest {

    private final MockEnvironment environment = new MockEnvironment();

    @Test
    void noUrlWithoutASettingOrAWebServer() {
        assertThat(address(null)).isNull();
    }

    @Test
    void defaultsToTheWebServersPortAndPath() {
        environment.setProperty("local.server.port", "8080");
        assertThat(address(null)).isEqualTo("http://127.0.0.1:8080/concordat");

        environment.setProperty("server.servlet.context-path", "/shop");

        assertThat(address(null)).isEqualTo("http://127.0.0.1:8080/shop/concordat");
    }

    @Test
    void usesHttpsUnlessTlsIsExplicitlyDisabled() {
        environment.setProperty("local.server.port", "8443");
        environment.setProperty("server.ssl.bundle", "web");
        assertThat(address(null)).isEqualTo("https://127.0.0.1:8443/concordat");

        environment.setProperty("server.ssl.enabled", "false");

        assertThat(address(null)).isEqualTo("http://127.0.0.1:8443/concordat");
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://shop.example/a", "https://shop.example/a/"})
    void configuredUrlTakesPrecedence(String set) {
        environment.setProperty("local.server.port", "8080");

        assertThat(address(URI.create(set))).isEqualTo("https://shop.example/a/concordat");
    }

    @ParameterizedTest
    @CsvSource({
        ", /shop/, , http://127.0.0.1:8080/shop/concordat",
        ", /, , http://127.0.0.1:8080/concordat",
        ", /shop, 127.0.0.2, http://127.0.0.2:8080/shop/concordat",
        ", , ::1, http://[::1]:8080/concordat",
        ", , 0.0.0.0, http://127.0.0.1:8080/concordat",
        "http://shop:80, /shop/, , http://shop:80/shop/concordat",
        "http://shop:80/, /shop, , http://shop:80/shop/concordat",
        "http://shop:80/shop, /shop/, , http://shop:80/shop/concordat",
        "http://shop:80/shop/concordat/, /shop, , http://shop:80/shop/concordat",
        "http://shop:80/concordat, /concordat, , http://shop:80/concordat/concordat",
        "http://gateway/outer, /shop, , http://gateway/outer/concordat"
    })
    void combinesUrlContextPathAndAddress(
            @Nullable URI url, @Nullable String contextPath, @Nullable String bound, String expected) {
        environment.setProperty("local.server.port", "8080");
        if (contextPath != null) {
            environment.setProperty("server.servlet.context-path", contextPath);
        }
        if (bound != null) {
            environment.setProperty("server.address", bound);
        }

        assertThat(address(url)).isEqualTo(expected);
    }

    @Test
    void usesLoopbackWithCoordinatorsOnThisMachine() {
        assertThat(OwnAddress.localHostFor(List.of(URI.create("http://127.0.0.2:8700"))))
                .isEqualTo("127.0.0.1");
    }

    private @Nullable String address(@Nullable URI url) {
        return OwnAddress.of(url, environment, () -> "127.0.0.1");
    }
}
