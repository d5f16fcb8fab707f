/**
 * Seeded fuzzing: generators of almost valid inputs, and their runner.
 *
 * <p>The fuzzers mutate valid input, and fail if nearly all or nearly none of it is accepted. {@code -Dtest.factor=N}
 * multiplies the number of inputs. They are seeded rather than coverage-guided, so that a run is reproducible. They generate
 * neither valid membership changes nor concurrent requests.
 *
 * <ul>
 *   <li>{@code DecoderFuzzTest}: a log entry, snapshot or backup with a corrected checksum round-trips or throws
 *       {@code UnreadableLogException}, in memory proportional to its size.
 *   <li>{@code HeaderFuzzTest}: a header or identifier round-trips or throws {@code IllegalArgumentException}.
 *   <li>{@code EndpointFuzzTest}: raw HTTP requests cause no 5xx, errors are problem details, and rejected requests
 *       store nothing.
 *   <li>{@code WebFuzzTest}: a request header or callback that the starter rejects affects no branch.
 * </ul>
 */
@NullMarked
package dev.concordat.coordinator.fuzz;

import org.jspecify.annotations.NullMarked;
