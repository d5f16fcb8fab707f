/** Tests idempotency keys in requests and listeners, with JPA entities, and their stored values across deployments. */
@NullMarked
package dev.concordat.verification.idempotency;

import org.jspecify.annotations.NullMarked;
