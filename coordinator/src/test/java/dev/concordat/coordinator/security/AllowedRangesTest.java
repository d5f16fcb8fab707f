package dev.concordat.coordinator.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests CIDR ranges and suffixes in the allow-list. Nothing is resolved or connected to. */
class AllowedRangesTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            http://10.1.0.0/16,           http://10.1.255.255:8080/concordat, true
            http://10.1.0.0/16,           http://10.2.0.0:8080/concordat,     false
            http://10.1.0.0/16,           https://10.1.0.1,                   false
            http://10.1.0.0/16,           http://10.1.0.1.example,            false
            http://10.1.0.0/16,           http://10.1.0.01,                   false
            10.1.0.128/25,                https://10.1.0.128,                 true
            10.1.0.128/25,                http://10.1.0.127,                  false
            http://10.0.0.0/8:8080/app,   http://10.0.0.1:8080/app/concordat, true
            http://10.0.0.0/8:8080/app,   http://10.0.0.1:8081/app/concordat, false
            http://10.0.0.0/8:8080/app,   http://10.0.0.1:8080/admin,         false
            http://[fd00::]/8,            http://[fd12::1]:8080,              true
            fd00::/8,                     http://[fe00::1],                   false
            fd00::/8,                     http://[fd00:ec2::254],             false
            127.0.0.0/8,                  http://127.0.0.2:8080,              true
            0.0.0.0/0,                    http://192.0.2.1,                   true
            0.0.0.0/0,                    http://127.0.0.1,                   false
            0.0.0.0/0,                    http://169.254.169.254,             false
            0.0.0.0/0,                    http://[2001:db8::1],               false
            http://10.0.0.1:80/8,         http://10.0.0.1/8/concordat,        true
            https://*.bank.example,       https://a.b.bank.example:8443/x,    true
            https://*.bank.example,       https://bank.example,               false
            https://*.bank.example,       https://otherbank.example,          false
            https://*.bank.example,       https://a.bank.example.org,         false
            https://*.bank.example,       http://a.bank.example,              false
            https://*.bank.example,       https://*.bank.example,             false
            *.svc:8080,                   http://orders.svc:8080,             true
            *.svc:8080,                   http://orders.svc,                  false
            """)
    void matchesRangesAndSuffixes(String entry, String url, boolean allowed) {
        assertThat(AllowedUrls.of(List.of(entry)).refusalOf(url) == null).isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.7, true", "127.0.0.1, false", "169.254.169.254, false"})
    void nameBelowASuffixIsCheckedAgainWhenConnecting(String address, boolean allowed) {
        AllowedUrls urls = AllowedUrls.of(List.of("http://*.svc", "0.0.0.0/0"));

        assertThat(urls.refusalOfAddress("orders.svc", InetAddress.ofLiteral(address)) == null)
                .isEqualTo(allowed);
    }
}
