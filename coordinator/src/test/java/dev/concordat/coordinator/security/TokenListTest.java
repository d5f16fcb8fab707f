package dev.concordat.coordinator.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenListTest {

    private static final String ONE = "0123456789abcdef";
    private static final String OTHER = "0123456789abcdeF";

    @Test
    void eachLineGivesATokenToAPrincipal() {
        TokenList list = TokenList.parse(
                "# who  what  token\n\nbank-a\tclient,participant  " + ONE + " \r\nalice operator " + OTHER);

        assertThat(list.authenticate(ONE)).isEqualTo(Caller.named("bank-a", Set.of(Role.CLIENT, Role.PARTICIPANT)));
        assertThat(list.authenticate(OTHER)).isEqualTo(Caller.named("alice", Set.of(Role.OPERATOR)));
        assertThat(list.authenticate(ONE + " ")).isNull();
        assertThat(list.authenticate("")).isNull();
    }

    @Test
    void aPrincipalMayHaveTokensOfSeveralRoles() {
        TokenList list = TokenList.parse("alice viewer " + ONE + "\nalice operator " + OTHER);

        assertThat(list.authenticate(ONE)).isEqualTo(Caller.named("alice", Set.of(Role.VIEWER)));
        assertThat(list.authenticate(OTHER)).isEqualTo(Caller.named("alice", Set.of(Role.OPERATOR)));
    }

    @ParameterizedTest
    @CsvSource({
        "'', it lists no token",
        "# alice operator 0123456789abcdef, it lists no token",
        "alice 0123456789abcdef, line 1 does not have three words",
        "alice client operator 0123456789abcdef, line 1 does not have three words",
        "alice admin 0123456789abcdef, line 1 has a role that is none of",
        "'alice client, 0123456789abcdef', line 1 has a role that is none of",
        "-alice client 0123456789abcdef, line 1 does not begin with a name",
        "Bank participant 0123456789abcdef, line 1 has an invalid participant name",
        "alice client 0123456789abcde, line 1 has a token of less than 16 characters",
        "alice operator ${TOKEN_0123456789}, line 1 has the name of a variable",
        "alice operator $TOKEN_0123456789, line 1 has the name of a variable",
        "alice client 0123456789abcdéf, line 1 has a token with characters beyond ASCII",
    })
    void errorNamesTheLineButNoToken(String text, String problem) {
        assertThatThrownBy(() -> TokenList.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(problem)
                .message()
                .doesNotContain("0123456789");
    }

    @Test
    void rejectsADuplicateToken() {
        assertThatThrownBy(() -> TokenList.parse("alice viewer " + ONE + "\nbob operator " + ONE))
                .hasMessage("line 2 has a token that is already listed");
    }

    @Test
    void listSizeIsLimited() {
        String max = IntStream.range(0, TokenList.MAX_TOKENS)
                .mapToObj(i -> "alice viewer " + "%016d".formatted(i))
                .collect(Collectors.joining("\n"));

        assertThat(TokenList.parse(max).authenticate("%016d".formatted(TokenList.MAX_TOKENS - 1)))
                .isNotNull();
        assertThatThrownBy(() -> TokenList.parse(max + "\nbob viewer " + ONE)).hasMessageContaining("more than 1000");
    }

    @Test
    void noTokenIsShown() {
        assertThat(TokenList.parse("alice viewer " + ONE).toString()).doesNotContain(ONE);
    }
}
