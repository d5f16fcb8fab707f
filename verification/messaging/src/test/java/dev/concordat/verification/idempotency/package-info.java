/** Tests idempotency keys with JPA entities, and stored values across deployments. */
@NullMarked
package dev.concordat.verification.idempotency;

import org.jspecify.annotations.NullMarked;
