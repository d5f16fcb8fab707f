package dev.concordat.verification.boot4;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.support.MemberCheck;
import dev.concordat.verification.support.Linkage;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.util.ClassUtils;

/** Checks the artifacts for applications, which are compiled against Spring Boot 4.2, against an earlier line. */
class LinkageTest {

    @Test
    void everyClassLinks() throws IOException {
        assertThat(SpringBootVersion.getVersion()).isEqualTo(System.getProperty("test.spring-boot"));
        assertThat(Linkage.problems("Jackson2*", "Dubbo*")).isEmpty();
    }

    @Test
    void bringsNoSecondJackson() {
        assertThat(ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", null))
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
                .allMatch(name -> name.matches(
                        "(MyBatis|Jms|Stream)Member.*|.*\\.(SPRING6|JETTY|RETROFIT|TOMCAT|AGROAL|PROXY)_.*"));
    }
}
