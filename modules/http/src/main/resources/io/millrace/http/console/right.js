// The permission that a request lacks.

/// The ACL that a command such as `millrace acl allow billing read topic orders` adds; null for other texts.
export function missingRight(text) {
  const command = (text || '').split('millrace acl allow ')[1];
  const words = (command?.match(/(?:'[^']*'|\\'|[^\s'\\])+/g) || []).map(word => word.replace(/'([^']*)'|\\'/g, (_, quoted) => quoted ?? "'"));
  const [user, operation, type, name] = words;
  if (words.length !== (type === 'cluster' ? 3 : 4)) return null;
  return {
    principal: user.indexOf(':') > 0 ? user : 'User:' + user,
    permission: 'allow',
    operation: operation.replaceAll('-', '_'),
    resource_type: type.replaceAll('-', '_'),
    resource_name: type === 'cluster' ? 'kafka-cluster' : name,
  };
}
