package dev.concordat.verification.boot35;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.support.MemberCheck;
import dev.concordat.verification.support.Linkage;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.util.ClassUtils;

/** Checks the artifacts for applications, which are compiled against Spring Boot 4.2, against 3.5. */
class LinkageTest {

    /** References that are never executed on this version. */
    private static final Set<String> GUARDED = Set.of(
            // Only in the override of the same method, which is new in Servlet 6.1.
            "BranchesResponse lacks HttpServletResponseWrapper.sendRedirect(Ljava/lang/String;IZ)V",
            // Only if HttpHeaders is not a Map.
            "PortableHeaders lacks HttpHeaders.get(Ljava/lang/String;)Ljava/util/List;",
            "PortableHeaders lacks HttpHeaders.remove(Ljava/lang/String;)Ljava/util/List;");

    @Test
    void everyClassLinks() throws IOException {
        assertThat(SpringBootVersion.getVersion()).startsWith("3.5.");
        assertThat(Linkage.problems("Jackson3*", "HikariPool$Hikari7")).isSubsetOf(GUARDED);
    }

    @Test
    void bringsNoSecondJackson() {
        assertThat(ClassUtils.isPresent("tools.jackson.databind.ObjectMapper", null))
                .isFalse();
    }

    /** The tests of the core, the pools and the outbox resolve the members of the other libraries, except for Jetty's. */
    @Test
    void membersThatAreUsedByNameExist() {
        assertThat(Stream.of(MemberCheck.STARTER, MemberCheck.OUTBOX)
                        .flatMap(list -> MemberCheck.members(list, getClass().getClassLoader()).stream()))
                .filteredOn(member -> !member.resolve())
                .as("members whose class is missing")
                .map(member -> member.getClass().getSimpleName() + "." + member)
                .allMatch(name ->
                        name.matches("(MyBatis|Jms|Stream)Member.*|.*\\.(JETTY|RETROFIT|TOMCAT|AGROAL|PROXY)_.*"));
    }
}
