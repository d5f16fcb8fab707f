package dev.concordat.coordinator.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateRulesTest {

    private static final CertificateRules RULES = new CertificateRules(List.of("ann"), List.of("grafana", "ann"));

    private static @Nullable Caller caller(AccessRules rules, @Nullable String token, @Nullable String certificate) {
        return rules.authenticate(new Credentials(token, certificate, "127.0.0.1"));
    }

    @Test
    void listedNamesAreOperatorsOrViewersAndOthersAreServices() {
        assertThat(RULES.callerOf("ann").isOperator()).isTrue();
        assertThat(RULES.callerOf("grafana")).isEqualTo(Caller.named("grafana", Set.of(Role.VIEWER)));
        assertThat(RULES.callerOf("bank-a"))
                .isEqualTo(Caller.named("bank-a", Set.of(Role.CLIENT, Role.PARTICIPANT)))
                .matches(caller -> caller.mayActAs("bank-a"));
    }

    @Test
    void rejectsACallerWithoutCertificateOrToken() {
        AccessRules rules = new AccessRules(null, null, List.of(), RULES);
        assertThat(caller(rules, null, null)).isNull();
        assertThat(caller(rules, "guessed", null)).isNull();
        assertThat(caller(rules, null, "bank-a")).isNotNull();
        assertThat(rules.requiresAuthentication()).isTrue();
    }

    @Test
    void operatorTokenAloneDoesNotAdmitAnonymousCallers() {
        AccessRules rules = new AccessRules(null, "master", List.of(), RULES);
        assertThat(caller(rules, null, null)).isNull();
        assertThat(caller(rules, "master", "bank-a")).matches(caller -> caller != null && caller.isOperator());
    }

    @Test
    void acceptsATokenInsteadOfACertificate() {
        AccessRules rules = new AccessRules("token", null, List.of(), RULES);
        assertThat(caller(rules, "token", null)).isNotNull();
        assertThat(caller(rules, "old", "bank-a")).isNotNull();
        assertThat(caller(rules, "old", null)).isNull();
    }

    @Test
    void commonNameIsThePrincipalName() {
        assertThat(CertificateRules.nameOf(new X500Principal("CN=bank-a, O=Example, C=DE")))
                .isEqualTo("bank-a");
    }

    /** A subject that two parsers could read as different names yields no name. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "O=ann",
                "CN=bank-a, CN=ann",
                "CN=ann+OU=x",
                "OU=x+CN=ann, CN=bank-a",
                "CN=\"bank-a, CN=ann\"",
                "CN=Ann Lee",
                "CN=\"\""
            })
    void ambiguousSubjectYieldsNoName(String subject) {
        assertThat(CertificateRules.nameOf(new X500Principal(subject))).isNull();
    }
}
