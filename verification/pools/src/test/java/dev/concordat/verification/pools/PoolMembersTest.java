package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.support.LibraryMember;
import org.junit.jupiter.api.Test;

class PoolMembersTest {

    @Test
    void membersThatAreUsedByNameExist() {
        assertThat(LibraryMember.values())
                .filteredOn(member -> member.name().matches("(HIKARI|TOMCAT|AGROAL|PROXY)_.*"))
                .isNotEmpty()
                .allMatch(LibraryMember::resolve);
    }
}
