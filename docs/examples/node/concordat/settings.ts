export interface Settings {
  /** The participant's name, which all instances of the service share. */
  name: string;
  /** The PostgreSQL connection URL. */
  database: string;
  /** The URLs of all coordinators. */
  coordinators: string[];
  /** The coordinators' `concordat.cluster-id`. */
  cluster: string;
  /** The callers' `concordat.propagation.secrets`. A signature may match any of them. */
  secrets: string[];
  /** A token with the role `participant`, if the coordinators require one. */
  token?: string | undefined;
}

export function checkSettings({ name, cluster, coordinators, secrets }: Settings): void {
  if (!/^[a-z0-9-]{1,63}$/.test(name)) {
    throw new Error("The participant's name must have 1 to 63 lower-case letters, digits and hyphens.");
  }
  if (!/^[\w-]{1,63}$/.test(cluster) || cluster.length + name.length > 116) {
    throw new Error("The cluster id must have 1 to 63 letters, digits, - and _, and with the name at most 116.");
  }
  if (coordinators.length === 0 || !coordinators.every((url) => /^https?:/.test(url) && URL.canParse(url))) {
    throw new Error("Each coordinator needs a URL such as http://127.0.0.1:8700.");
  }
  if (secrets.length === 0 || secrets.some((secret) => secret.length < 32)) {
    throw new Error("A secret must have at least 32 characters. Use the callers' concordat.propagation.secrets.");
  }
}
