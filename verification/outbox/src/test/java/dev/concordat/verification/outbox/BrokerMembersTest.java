package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.support.LibraryMember;
import org.junit.jupiter.api.Test;

class BrokerMembersTest {

    @Test
    void membersThatAreUsedByNameExist() {
        assertThat(LibraryMember.values())
                .filteredOn(member -> member.name().matches("(KAFKA|RABBIT|JMS|STREAM)_.*"))
                .isNotEmpty()
                .allMatch(LibraryMember::resolve);
    }
}
