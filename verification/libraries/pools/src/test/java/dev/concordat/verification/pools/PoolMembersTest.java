package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.dialect.PoolMember;
import dev.concordat.participant.internal.support.LibraryMember;
import org.junit.jupiter.api.Test;

class PoolMembersTest {

    @Test
    void membersThatAreUsedByNameExist() {
        assertThat(PoolMember.values()).allMatch(LibraryMember::resolve);
    }
}
