package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.MemberCheck;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.type.filter.AssignableTypeFilter;

class BrokerMembersTest {

    @Test
    void membersThatAreUsedByNameExist() {
        assertThat(MemberCheck.members(MemberCheck.OUTBOX, getClass().getClassLoader()))
                .isNotEmpty()
                .allMatch(LibraryMember::resolve);
    }

    @Test
    void startupChecksEveryEnumOfMembers() {
        var scanner = new ClassPathScanningCandidateComponentProvider(false);
        scanner.addIncludeFilter(new AssignableTypeFilter(LibraryMember.class));

        assertThat(Stream.of(MemberCheck.STARTER, MemberCheck.OUTBOX)
                        .flatMap(list -> MemberCheck.members(list, getClass().getClassLoader()).stream())
                        .map(member -> member.getClass().getName())
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(Stream.of("dev.concordat.participant", "dev.concordat.outbox")
                        .flatMap(base -> scanner.findCandidateComponents(base).stream())
                        .map(BeanDefinition::getBeanClassName)
                        .toList());
    }
}
