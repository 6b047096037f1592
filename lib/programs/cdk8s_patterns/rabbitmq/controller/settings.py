"""Finds declared settings that the server rejects or ignores."""
from typing import Dict, List, Optional

from ...engine.hooks import Problem
from .broker_state import Seen
from .management import Management

APPLICATIONS = {'columns': 'name,running,enabled_plugins,applications'}
TAGS = {'columns': 'node_tags', 'disable_stats': 'true'}
# A member is ready before its statistics list all plugins.
STATISTICS_DELAY_SECONDS = 30


def denied_features_in_use(management: Management, denied: List[str]) -> List[str]:
    return sorted(feature['name'] for feature in management.get('deprecated-features', 'used') or [] if feature['name'] in denied)


def missing_plugins(management: Management, plugins: List[str]) -> Dict[str, List[str]]:
    """Returns by node the plugins that are enabled and don't run. The server starts without a plugin that its image lacks."""
    return {node['name']: sorted(set(plugins) & set(node['enabled_plugins']) - {application['name'] for application in node['applications']})
            for node in management.get('nodes', APPLICATIONS) if node['running'] and 'applications' in node}


def rejected_by(member: Management) -> Optional[str]:
    """Returns the names of the changed settings if a member has fallen back to its last accepted ones (settings.sh)."""
    try:
        return (member.get('overview', TAGS).get('node_tags') or {}).get('rejected_settings')
    except (OSError, ValueError):
        return None  # a member that doesn't respond pauses the rolling update too


def fallback_problems(seen: Seen) -> List[Problem]:
    message = ('%s runs with its previous settings, because the server didn\'t boot after the change of %s (%s): correct them and apply again, or '
               'delete the pod to retry')
    return [Problem('SettingRejected', message % (name, changed.replace(',', ', '), seen['pods'][name]['last_exit']), holds_rollout=True)
            for name, changed in sorted(seen.get('rejected', {}).items()) if changed]


def feature_problems(seen: Seen) -> List[Problem]:
    message = ('the deprecated feature {0} is in use, and the pending update would deny it: stop using it, or set the parameter '
               'deprecated_features.permit.{0} to true')
    return [Problem('SettingRejected', message.format(name), holds_rollout=True) for name in seen['denied_in_use']]


def plugin_problems(seen: Seen) -> List[Problem]:
    message = 'the plugin %s is enabled, but not running: use an image that has it for this version of RabbitMQ, or remove it from plugins'
    missing = {plugin for plugins in seen['missing_plugins'].values() for plugin in plugins}
    return [Problem('SettingRejected', message % plugin, holds_rollout=False) for plugin in sorted(missing)]
