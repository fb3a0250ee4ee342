#!/usr/bin/env python3
"""usage: sbom.py BOM.json PACKAGE.tar.xz

Prints Maven's CycloneDX bill of materials, completed by what the package holds: the hashes of its jars, and the Java runtime.
Fails if the two do not name the same jars."""

import hashlib
import json
import re
import sys
import tarfile


def read_package(path):
    """Returns the SHA-256 of each jar by its artifact's name, and the runtime's version."""
    jars, java = {}, None
    with tarfile.open(path) as package:
        for member in package:
            jar = re.fullmatch(r"[^/]+/app/target/lib/(?:s3/)?([^/]+)\.jar", member.name)
            if jar or re.fullmatch(r"[^/]+/runtime/release", member.name):
                file = package.extractfile(member)
                assert file is not None
                if jar:
                    jars[jar[1]] = hashlib.sha256(file.read()).hexdigest()
                else:
                    java = re.findall(r'^JAVA_VERSION="(.*)"', file.read().decode(), re.MULTILINE)[0]
    return jars, java


def main(bom_path, package_path):
    with open(bom_path, encoding="utf-8") as file:
        bom = json.load(file)
    jars, java = read_package(package_path)
    unmatched = set(jars) ^ {component["name"] for component in bom["components"]}
    if unmatched:
        sys.exit(f"sbom.py: only one of {bom_path} and {package_path} has {', '.join(sorted(unmatched))}")
    for component in bom["components"]:
        shipped = {"alg": "SHA-256", "content": jars[component["name"]]}
        if component["name"] == "picocli":
            component["pedigree"] = {"notes": "Its class files have stack maps and the version of Java 8. The code is unchanged."}
        elif shipped not in component["hashes"]:
            sys.exit(f"sbom.py: {component['name']}.jar in {package_path} is not the one that Maven resolved")
        component["hashes"] = [shipped]
    runtime = f"pkg:generic/openjdk@{java}"
    bom["components"].append({
        "type": "platform",
        "bom-ref": runtime,
        "name": "OpenJDK",
        "version": java,
        "licenses": [{"expression": "GPL-2.0-only WITH Classpath-exception-2.0"}],
        "purl": runtime,
    })
    for dependency in bom["dependencies"]:
        if dependency["ref"] == bom["metadata"]["component"]["bom-ref"]:
            dependency["dependsOn"].append(runtime)
    json.dump(bom, sys.stdout, indent=2)
    print()


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
