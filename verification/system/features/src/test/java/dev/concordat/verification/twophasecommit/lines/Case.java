package dev.concordat.verification.twophasecommit.lines;

import dev.concordat.verification.bookshop.BranchStoreClient;
import dev.concordat.verification.bookshop.Notices;
import dev.concordat.verification.bookshop.Sales;
import dev.concordat.verification.bookshop.Tenant;
import feign.FeignException;
import java.util.List;
import java.util.function.BiConsumer;

/** The work of one global transaction, with the rows that it leaves if it commits. */
@SuppressWarnings("ImmutableEnumChecker") // The lists and functions are immutable.
public enum Case {
    SEVERAL_DATABASES(Rows.ALL, Rows.NONE, (shop, book) -> {
        shop.sales().sell(book);
        shop.sales().writeToWarehouse(book);
    }),
    TENANTS(List.of("tenant_a.receipt", "tenant_b.receipt"), Rows.NONE, (shop, book) -> {
        Tenant.runAs("a", () -> shop.sales().writeToTenant(book));
        Tenant.runAs("b", () -> shop.sales().writeToTenant(book));
    }),
    REST_CLIENT(BranchStoreClient.ClientKind.REST_CLIENT),
    REST_TEMPLATE(BranchStoreClient.ClientKind.REST_TEMPLATE),
    WEB_CLIENT(BranchStoreClient.ClientKind.WEB_CLIENT),
    HTTP_INTERFACE(BranchStoreClient.ClientKind.HTTP_INTERFACE),
    FEIGN(BranchStoreClient.ClientKind.FEIGN),
    ASYNC_METHOD(
            Rows.USUAL,
            Rows.NONE,
            (shop, book) -> shop.notices().sellAsync(book).join()),
    ASYNC_CALLEE(Rows.NONE, Rows.USUAL, (shop, book) -> shop.branch().sellAsync(book)),
    REDIRECT(Rows.NONE, Rows.USUAL, (shop, book) -> shop.branch().sellAndRedirect(book)),
    FAILED_CALL(Rows.USUAL, Rows.NONE, Case::sellDespiteAFailedCall);

    private final List<String> callerRows;
    private final List<String> calleeRows;
    private final BiConsumer<Shop, String> work;

    Case(BranchStoreClient.ClientKind client) {
        this(Rows.USUAL, Rows.ALL, (shop, book) -> {
            shop.sales().sell(book);
            shop.branch().sell(book, client);
        });
    }

    Case(List<String> callerRows, List<String> calleeRows, BiConsumer<Shop, String> work) {
        this.callerRows = callerRows;
        this.calleeRows = calleeRows;
        this.work = work;
    }

    public List<String> callerRows() {
        return callerRows;
    }

    public List<String> calleeRows() {
        return calleeRows;
    }

    void run(Shop shop, String book) {
        work.accept(shop, book);
    }

    private static void sellDespiteAFailedCall(Shop shop, String book) {
        shop.sales().sell(book);
        try {
            shop.branch().sellAndFail(book);
        } catch (FeignException.Conflict outOfStock) {
            return;
        }
        throw new AssertionError("The call did not fail");
    }

    record Shop(Sales sales, BranchStoreClient branch, Notices notices) {}

    private static final class Rows {
        static final List<String> NONE = List.of();
        static final List<String> USUAL = List.of("usual.receipt", "usual.sale");
        static final List<String> ALL = List.of("usual.receipt", "usual.sale", "warehouse.receipt");
    }
}
