package dev.concordat.verification.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.IdempotencyKeyReusedException;
import dev.concordat.participant.UnstorableResultException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.http.ResponseEntity;

/** A key changes nothing in a call whose arguments or result are JPA entities. */
@Tag("slow")
class KeyedEntitiesIT extends KeyedShop {

    private static final int FIRST = Integer.getInteger("keys.first", 1);
    private static final int SEEDS = Integer.getInteger("keys.seeds", 60);

    record Command(@Nullable Object part, int amount) {}

    record Cart(List<String> items) {}

    private long newCustomer() {
        Customer customer = new Customer();
        customer.getCart().add("pen");
        local.executeWithoutResult(status -> entities.persist(customer));
        return customer.getId();
    }

    private Customer find(long id) {
        return entities.find(Customer.class, id);
    }

    private List<Object> rows(long id) {
        return List.of(
                jdbc.queryForList(
                        "select name, balance from customer c join wallet w on w.id = c.wallet_id where c.id = ?", id),
                jdbc.queryForList("select cart from customer_cart where customer_id = ? order by 1", String.class, id));
    }

    @Test
    void overlappingCallsUnderALockLoseNoUpdate() {
        long id = newCustomer();

        inView(() -> {
            Customer customer = find(id);
            // The other call runs after the arguments were compared, and before the wallet is first read.
            return calls.count(key, customer, () -> {
                CompletableFuture.runAsync(
                                () -> inView(() -> {
                                    calls.topUp(key, find(id));
                                    return id;
                                }),
                                task -> Thread.ofPlatform()
                                        .inheritInheritableThreadLocals(false)
                                        .start(GlobalTransactionContext.outside(task)))
                        .join();
                customer.getWallet().add(10);
                return 0;
            });
        });

        assertThat(inView(() -> find(id).getWallet().getBalance())).isEqualTo(20);
    }

    @Test
    void resultWithAnUnloadedListIsRefusedBeforeTheCommit() {
        long id = newCustomer();
        List<Object> before = rows(id);

        assertThatThrownBy(() -> inView(() -> calls.withKey(key, id, () -> {
                    Customer customer = find(id);
                    customer.getWallet().add(1);
                    return ResponseEntity.ok(new Cart(Collections.unmodifiableList(customer.getCart())));
                })))
                .isInstanceOf(UnstorableResultException.class)
                .hasMessageContainingAll("Customer.cart", "Hibernate.initialize");
        assertThat(rows(id)).isEqualTo(before);
    }

    @Test
    void entityWithManyToManyAssociationsIsNotWalked() {
        List<Long> ids = Stream.generate(this::newCustomer).limit(12).toList();
        local.executeWithoutResult(status ->
                ids.forEach(id -> ids.forEach(friend -> find(id).getFriends().add(find(friend)))));

        assertThat(inView(() -> {
                    Customer customer = find(ids.get(0));
                    statements.drain();
                    compare(customer);
                    return statements.drain();
                }))
                .isEmpty();
    }

    @Test
    void entityIsComparedByItsIdInEveryState() {
        long id = newCustomer();
        long other = newCustomer();
        Customer detached = find(id);

        assertThat(compare(detached)).isOne();
        local.executeWithoutResult(status -> find(id).getCart().add("book"));
        assertThat(inView(() -> compare(find(id)))).isOne();
        assertThat(inView(() -> compare(entities.getReference(Customer.class, id))))
                .isOne();
        assertThat(compare(entities.getReference(Customer.class, id))).isOne();
        assertThatThrownBy(() -> compare(find(other))).isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @Test
    void detachedEntityIsRejectedAndAManagedOneIsNot() {
        long id = newCustomer();

        assertThatThrownBy(() -> compareStrictly(find(id))).hasMessageContainingAll("Customer", "cannot be compared");
        assertThat(inView(() -> compareStrictly(find(id)))).isOne();
    }

    @Test
    void newEntityIsComparedByItsFields() {
        Function<String, Customer> named = name -> {
            Customer customer = new Customer();
            customer.name = name;
            return customer;
        };
        Customer first = named.apply("Ada");
        calls.count(key, first, () -> {
            entities.persist(first);
            return 7;
        });

        assertThat(compare(first)).isEqualTo(7);
        assertThat(compare(named.apply("Ada"))).isEqualTo(7);
        assertThatThrownBy(() -> compare(named.apply("Bob"))).isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @Test
    void retryMayReloadADetachedEntityThatTheCallHasChanged() {
        long id = newCustomer();
        calls.count(key, find(id), () -> {
            find(id).name = "changed";
            return 7;
        });

        assertThat(compare(find(id))).isEqualTo(7);
    }

    /** What the application can observe of a request. */
    private record Observed(List<String> sql, List<Object> rows, String result) {}

    @Test
    void firstCallWithAKeyDoesWhatTheCallWithoutAKeyDoes() {
        System.out.printf("Replay with -Dit.test=KeyedEntitiesIT -Dkeys.first=%d -Dkeys.seeds=%d%n", FIRST, SEEDS);
        int refused = 0;
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            long id = newCustomer();
            List<Object> before = rows(id);
            Observed plain = request(seed, newCustomer(), false);
            try {
                assertThat(request(seed, id, true)).as("seed %d", seed).isEqualTo(plain);
            } catch (UnstorableResultException e) {
                assertThat(e).as("seed %d", seed).hasMessageContaining("which is not loaded");
                assertThat(rows(id)).as("seed %d", seed).isEqualTo(before);
                assertThat(plain.result()).as("seed %d", seed).contains("unloaded");
                refused++;
            }
        }
        assertThat(refused).isLessThanOrEqualTo(SEEDS / 2);
    }

    private Observed request(int seed, long id, boolean keyed) {
        SplittableRandom random = new SplittableRandom(seed);
        return inView(() -> {
            statements.drain();
            Customer customer = random.nextBoolean() ? find(id) : entities.getReference(Customer.class, id);
            Object argument = argument(random, customer, 3);
            List<String> observations = new ArrayList<>();
            Supplier<ResponseEntity<?>> work = () -> {
                random.ints(random.nextInt(4), 0, ACTIONS.size())
                        .forEach(action -> ACTIONS.get(action).accept(customer));
                Object result = result(random, customer);
                observations.add(isLoaded(result) ? "loaded" : "unloaded");
                return ResponseEntity.ok(result);
            };
            Object body = (keyed ? calls.withKey(key + seed, argument, work) : calls.withoutKey(key, argument, work))
                    .getBody();
            List<String> sql = statements.drain();
            return new Observed(sql, rows(id), observations + render(Objects.requireNonNull(body)));
        });
    }

    private static final List<Consumer<Customer>> ACTIONS = List.of(
            customer -> customer.getWallet().add(10),
            customer -> customer.getCart().add("book"),
            customer -> customer.getCart().clear(),
            customer -> Hibernate.initialize(customer.getFriends()),
            customer -> Hibernate.unproxy(customer, Customer.class).name = "changed");

    private static Object argument(SplittableRandom random, Customer customer, int depth) {
        return switch (random.nextInt(depth == 0 ? 5 : 10)) {
            case 0 -> customer;
            case 1 -> customer.getWallet();
            case 2 -> customer.getCart();
            case 3 -> Collections.unmodifiableList(customer.getFriends());
            case 4 -> random.nextInt();
            case 5 -> new Command(argument(random, customer, depth - 1), random.nextInt(3));
            case 6 -> List.of(argument(random, customer, depth - 1), argument(random, customer, depth - 1));
            case 7 -> Map.of("part", argument(random, customer, depth - 1));
            case 8 -> Optional.of(argument(random, customer, depth - 1));
            default -> new Object[] {argument(random, customer, depth - 1)};
        };
    }

    private static Object result(SplittableRandom random, Customer customer) {
        return switch (random.nextInt(5)) {
            case 0 -> customer.getWallet();
            case 1 -> new Cart(customer.getCart());
            case 2 -> new Cart(List.copyOf(customer.getCart()));
            case 3 -> customer.getWallet().getBalance();
            default -> "done";
        };
    }

    private static boolean isLoaded(Object result) {
        return Hibernate.isInitialized(result instanceof Cart cart ? cart.items() : result);
    }

    /** Reads the result as a view would. */
    private static String render(Object result) {
        return result instanceof Wallet wallet ? "balance " + wallet.getBalance() : result.toString();
    }
}
