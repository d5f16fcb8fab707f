package dev.concordat.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which command-line arguments a node rejects. */
class CoordinatorApplicationTest {

    @Test
    void nodeAcceptsOnlyOptions() {
        assertThat(CoordinatorApplication.nonOptionArguments("--server.port=8700", "--debug", ""))
                .isEmpty();
        assertThat(CoordinatorApplication.nonOptionArguments()).isEmpty();
    }

    @Test
    void firstArgumentSelectsBetweenCommandAndNode() {
        assertThat(List.of("status", "statsu", "help", "--help", "-h", "--version"))
                .allMatch(CoordinatorApplication::isCommand);
        assertThat(List.of("", "--server.port=8700")).noneMatch(CoordinatorApplication::isCommand);
        assertThat(CoordinatorApplication.isCommand()).isFalse();
    }

    @Test
    void misspeltCommandOrCommandAfterAnOptionStartsNoNode() {
        assertThat(CoordinatorApplication.nonOptionArguments("audits")).containsExactly("audits");
        assertThat(CoordinatorApplication.nonOptionArguments("--json", "audit")).containsExactly("audit");
        assertThat(CoordinatorApplication.nonOptionArguments("-Dserver.port=8700"))
                .hasSize(1);
    }

    @Test
    void errorIsOneParagraphThatNamesTheCommand() {
        assertThat(CoordinatorApplication.errorMessage(List.of("audits")).lines())
                .singleElement()
                .asString()
                .startsWith("Concordat could not start. 'audits' is no option")
                .contains("a command, such as status or help, must be the first argument");
        assertThat(CoordinatorApplication.errorMessage(List.of("password=hunter2")))
                .doesNotContain("hunter2");
    }

    @Test
    void nodeOnWindowsNamesTheAlternatives() {
        assertThat(CoordinatorApplication.unsupportedSystem("Windows 11").orElseThrow())
                .contains("WSL 2", "container");
        assertThat(CoordinatorApplication.unsupportedSystem("Linux")).isEmpty();
        assertThat(CoordinatorApplication.unsupportedSystem("Mac OS X")).isEmpty();
    }
}
