package dev.concordat.coordinator.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessRulesTest {

    private static final String HERE = "127.0.0.1";

    private static @Nullable Caller callerOf(AccessRules rules, @Nullable String authorization) {
        return rules.authenticate(Credentials.of(authorization, null, HERE));
    }

    @Nested
    class WithoutAnyToken {

        private final AccessRules rules = new AccessRules(null, null, List.of(), null);

        @ParameterizedTest
        @NullAndEmptySource
        @ValueSource(strings = {"Bearer whatever", "Basic eDp5"})
        void everyCallerIsAnOperator(String authorization) {
            assertThat(callerOf(rules, authorization)).isEqualTo(Caller.unnamedOperator("anyone", HERE));
        }
    }

    @Nested
    class WithAToken {

        private final AccessRules rules = new AccessRules("token", null, List.of(), null);

        @Test
        void tokenGrantsCallerButNotOperatorAccess() {
            assertThat(callerOf(rules, "Bearer token")).isEqualTo(Caller.unnamed("caller", HERE));
        }

        @ParameterizedTest
        @ValueSource(strings = {"bearer token", "BEARER token", "Bearer  token "})
        void ignoresSchemeCaseAndBlanks(String authorization) {
            assertThat(callerOf(rules, authorization)).isEqualTo(Caller.unnamed("caller", HERE));
        }

        @ParameterizedTest
        @NullAndEmptySource
        @ValueSource(
                strings = {"token", "Bearer", "Bearer ", "Bearer Token", "Bearer token2", "Bearer toke", "Basic token"})
        void rejectsOtherCredentials(String authorization) {
            assertThat(callerOf(rules, authorization)).isNull();
        }
    }

    @Nested
    class WithBothTokens {

        private final AccessRules rules = new AccessRules("token", "master", List.of(), null);

        @Test
        void operatorTokenGrantsOperatorAccess() {
            assertThat(callerOf(rules, "Bearer master")).isEqualTo(Caller.unnamedOperator("operator", HERE));
        }

        @Test
        void sharedTokenDoesNotGrantOperatorAccess() {
            assertThat(callerOf(rules, "Bearer token")).isEqualTo(Caller.unnamed("caller", HERE));
        }

        @Test
        void rejectsAMissingOrUnknownToken() {
            assertThat(callerOf(rules, null)).isNull();
            assertThat(callerOf(rules, "Bearer x")).isNull();
        }
    }

    @Nested
    class WithAnOperatorTokenOnly {

        private final AccessRules rules = new AccessRules(null, "master", List.of(), null);

        @Test
        void admitsAllCallersButOnlyTheTokenHolderAsOperator() {
            assertThat(callerOf(rules, null)).isEqualTo(Caller.unnamed("anyone", HERE));
            assertThat(callerOf(rules, "Bearer x")).isEqualTo(Caller.unnamed("anyone", HERE));
            assertThat(callerOf(rules, "Bearer master")).isEqualTo(Caller.unnamedOperator("operator", HERE));
        }
    }

    @Nested
    class WithNamedPrincipals {

        private static final Caller SHOP = Caller.named("shop", Set.of(Role.CLIENT));

        private final AccessRules rules = new AccessRules(
                null, "master", List.of(token -> null, token -> token.equals("its-own") ? SHOP : null), null);

        @Test
        void eachTokenIdentifiesItsPrincipal() {
            assertThat(callerOf(rules, "Bearer its-own")).isEqualTo(SHOP);
            assertThat(callerOf(rules, "Bearer master")).isEqualTo(Caller.unnamedOperator("operator", HERE));
        }

        @ParameterizedTest
        @NullAndEmptySource
        @ValueSource(strings = {"Bearer other", "Bearer ", "its-own"})
        void rejectsOtherCredentials(String authorization) {
            assertThat(rules.requiresAuthentication()).isTrue();
            assertThat(callerOf(rules, authorization)).isNull();
        }

        @Test
        void sharedTokenWorksAlongsideNamedPrincipals() {
            AccessRules both = new AccessRules("token", null, List.of(token -> null), null);
            assertThat(callerOf(both, "Bearer token")).isEqualTo(Caller.unnamed("caller", HERE));
            assertThat(callerOf(both, "Bearer other")).isNull();
        }
    }
}
