package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoordinatorNodeTest {

    private static final Path DATA = Path.of("data");

    @Test
    void singleNodeHasNoMemberList() {
        CoordinatorNode node = CoordinatorNode.single("alone", DATA).withOwnUrl();

        assertThat(node.arguments())
                .containsExactlyInAnyOrder(
                        "--server.port=" + node.url().getPort(),
                        "--concordat.url=http://127.0.0.1:" + node.url().getPort(),
                        "--concordat.raft.address=127.0.0.1:" + node.raftPort(),
                        "--concordat.data-dir=data");
    }

    @Test
    void membersShareOneListAndHaveTheirOwnDirectories() {
        List<CoordinatorNode> nodes = CoordinatorNode.cluster(List.of("a", "b"), DATA, name -> name + ".test");
        String members = "--concordat.raft.members=a=a.test:%d,b=b.test:%d"
                .formatted(nodes.get(0).raftPort(), nodes.get(1).raftPort());

        assertThat(nodes).extracting(CoordinatorNode::name).containsExactly("a", "b");
        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.arguments())
                        .containsExactlyInAnyOrder(
                                "--server.port=" + node.url().getPort(),
                                "--concordat.node-id=" + node.name(),
                                "--concordat.data-dir=" + DATA.resolve(node.name()),
                                members));
    }

    @Test
    void spareHasItsOwnAddressAndIsNotInTheMemberList() {
        List<CoordinatorNode> members = CoordinatorNode.cluster(List.of("a"), DATA);

        CoordinatorNode spare = CoordinatorNode.spare("b", DATA.resolve("b"), members);

        assertThat(spare.arguments())
                .contains(
                        "--concordat.node-id=b",
                        "--concordat.raft.address=" + spare.raftAddress(),
                        "--concordat.raft.members=a=" + members.get(0).raftAddress());
    }
}
