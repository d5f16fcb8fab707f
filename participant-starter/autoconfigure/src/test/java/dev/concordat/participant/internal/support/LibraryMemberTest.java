package dev.concordat.participant.internal.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.dialect.PoolMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class LibraryMemberTest {

    private static final List<LibraryMember> MEMBERS =
            MemberCheck.members(MemberCheck.STARTER, LibraryMemberTest.class.getClassLoader());

    @Test
    void membersThatAreUsedByNameExist() {
        assertThat(MEMBERS)
                .filteredOn(member ->
                        !(member instanceof PoolMember) && !member.toString().matches("(SPRING6|JETTY)_.*"))
                .isNotEmpty()
                .allMatch(LibraryMember::resolve);
    }

    @Test
    void accessToAMissingMemberFails() {
        assertThatThrownBy(() -> SpringMember.RESOURCE_KEY.get(this))
                .hasMessageContainingAll("LibraryMemberTest", "'resourceKey'");
        assertThatThrownBy(() -> SpringMember.TASK_DECORATOR.set(this, List.of()))
                .hasMessageContaining("'taskDecorator'");
        assertThatThrownBy(() -> PoolMember.AGROAL_FLUSH.get(this)).hasMessageContaining("setFlushOnly");
    }

    @Test
    void reportsOnlyMembersThatAPresentClassLacks() {
        assertThat(new MemberLookup("renamed", List.of(getClass().getName(), "com.example.Absent")).problems())
                .singleElement()
                .asString()
                .contains("LibraryMemberTest", "'renamed'");
        assertThat(MEMBERS).flatMap(member -> member.lookup().problems()).isEmpty();
    }

    @Test
    void anotherImplementationIsForeign() {
        assertThat(SpringMember.THREAD_FACTORY.getUnlessForeign(this)).isNull();
    }

    @Test
    void renamedFieldOrClassDoesNotPassAsForeign() {
        MemberLookup field = new MemberLookup("renamed", List.of(getClass().getName()));
        MemberLookup type = new MemberLookup("renamed", List.of("com.example.Renamed"));

        assertThat(field.isForeign(this)).isFalse();
        assertThatThrownBy(field::resolve).hasMessageContaining("'renamed'");
        assertThat(type.isForeign(this)).isFalse();
        assertThat(type.resolve()).isFalse();
    }
}
